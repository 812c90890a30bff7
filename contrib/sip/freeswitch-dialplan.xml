<!-- Dial plan of FreeSWITCH that sends each call to the carrier that the
     registry names now. Install this file as dialplan/default/registry.xml.
     It needs freeswitch-enum.conf.xml. -->
<include>
  <extension name="registry">
    <condition field="destination_number" expression="^\+([0-9]{2,15})$">
      <action application="enum" data="$1"/>
      <action application="set" data="hangup_after_bridge=true"/>
      <action application="bridge" data="${enum_auto_route}"/>
    </condition>
  </extension>
</include>
