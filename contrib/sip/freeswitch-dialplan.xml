<!-- Dial plan of FreeSWITCH that sends each call to the carrier that the
     registry names now. Install this file as dialplan/default/registry.xml.
     It needs freeswitch-enum.conf.xml. -->
<include>
  <extension name="registry">
    <condition field="destination_number" expression="^(\+[0-9]{2,15})$">
      <!-- Try the next route if a server fails, but not if the user is busy. -->
      <action application="set" data="continue_on_fail=NORMAL_TEMPORARY_FAILURE,RECOVERY_ON_TIMER_EXPIRE,NETWORK_OUT_OF_ORDER,DESTINATION_OUT_OF_ORDER"/>
      <!-- The dial plan "enum" bridges to each route, the best first. Do not
           use the application "enum" or the command "enum_auto": they join all
           routes in 1024 bytes, and a carrier can publish more than that. -->
      <action application="transfer" data="$1 enum"/>
    </condition>
  </extension>
</include>
