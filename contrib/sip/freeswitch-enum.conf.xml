<!-- Configuration of mod_enum in FreeSWITCH. Install this file as
     autoload_configs/enum.conf.xml, and load the module. -->
<configuration name="enum.conf" description="ENUM">
  <settings>
    <param name="default-root" value="e164.example"/>
    <!-- Without this line it asks the resolver of /etc/resolv.conf. -->
    <!-- <param name="nameserver" value="192.0.2.1"/> -->
    <param name="query-timeout-ms" value="500"/>
    <param name="query-timeout-retry" value="2"/>
  </settings>
  <routes>
    <!-- Another carrier wrote the URI. bridge would take a comma, a bar or a
         bracket in it as a command, so they do not match. -->
    <route service="E2U+SIP" regex="^(sip:[A-Za-z0-9@.:+_=%~*;-]+)$"
           replace="sofia/external/$1"/>
  </routes>
</configuration>
