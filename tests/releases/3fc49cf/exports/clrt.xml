<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
  <resourcetypeList>
    <resourcetype name="SUNW.gds:6">
      <resourcetypeRTRFile name="/usr/cluster/lib/rgm/rtreg/SUNW.gds"/>
      <allNodes/>
      <methodList>
        <method name="gds_svc_start" type="Start"/>
        <method name="gds_svc_stop" type="Stop"/>
        <method name="gds_monitor_start" type="Monitor_start"/>
        <method name="gds_monitor_stop" type="Monitor_stop"/>
        <method name="gds_monitor_check" type="Monitor_check"/>
        <method name="gds_validate" type="Validate"/>
        <method name="gds_update" type="Update"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="gds" readonly="true"/>
        <property name="Vendor_id" value="SUNW" readonly="true"/>
        <property name="RT_description" value="Generic data service" readonly="true"/>
        <property name="RT_version" value="6" readonly="true"/>
        <property name="API_version" value="7" readonly="true"/>
        <property name="RT_basedir" value="/usr/cluster/lib/rgm/types/gds" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="FALSE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="FALSE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="gds_svc_start" readonly="true"/>
        <property name="Stop" value="gds_svc_stop" readonly="true"/>
        <property name="Prenet_start" value="" readonly="true"/>
        <property name="Postnet_stop" value="" readonly="true"/>
        <property name="Monitor_start" value="gds_monitor_start" readonly="true"/>
        <property name="Monitor_stop" value="gds_monitor_stop" readonly="true"/>
        <property name="Monitor_check" value="gds_monitor_check" readonly="true"/>
        <property name="Validate" value="gds_validate" readonly="true"/>
        <property name="Update" value="gds_update" readonly="true"/>
        <property name="Init" value="" readonly="true"/>
        <property name="Fini" value="" readonly="true"/>
        <property name="Boot" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
    <resourcetype name="ACME.app">
      <resourcetypeRTRFile name="/etc/ACME.app"/>
      <allNodes/>
      <methodList>
        <method name="true" type="Start"/>
        <method name="true" type="Stop"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="app" readonly="true"/>
        <property name="Vendor_id" value="ACME" readonly="true"/>
        <property name="RT_description" value="" readonly="true"/>
        <property name="RT_version" value="" readonly="true"/>
        <property name="API_version" value="2" readonly="true"/>
        <property name="RT_basedir" value="/usr/bin" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="FALSE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="FALSE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="true" readonly="true"/>
        <property name="Stop" value="true" readonly="true"/>
        <property name="Prenet_start" value="" readonly="true"/>
        <property name="Postnet_stop" value="" readonly="true"/>
        <property name="Monitor_start" value="" readonly="true"/>
        <property name="Monitor_stop" value="" readonly="true"/>
        <property name="Monitor_check" value="" readonly="true"/>
        <property name="Validate" value="" readonly="true"/>
        <property name="Update" value="" readonly="true"/>
        <property name="Init" value="" readonly="true"/>
        <property name="Fini" value="" readonly="true"/>
        <property name="Boot" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
    <resourcetype name="SUNW.LogicalHostname:3">
      <resourcetypeRTRFile name="/usr/cluster/lib/rgm/rtreg/SUNW.LogicalHostname"/>
      <allNodes/>
      <methodList>
        <method name="lh_start" type="Start"/>
        <method name="lh_stop" type="Stop"/>
        <method name="lh_prenet_start" type="Prenet_start"/>
        <method name="lh_postnet_stop" type="Postnet_stop"/>
        <method name="lh_validate" type="Validate"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="LogicalHostname" readonly="true"/>
        <property name="Vendor_id" value="SUNW" readonly="true"/>
        <property name="RT_description" value="Logical host name: addresses that move with the group" readonly="true"/>
        <property name="RT_version" value="3" readonly="true"/>
        <property name="API_version" value="7" readonly="true"/>
        <property name="RT_basedir" value="/usr/cluster/lib/rgm/types/LogicalHostname" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="TRUE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="FALSE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="lh_start" readonly="true"/>
        <property name="Stop" value="lh_stop" readonly="true"/>
        <property name="Prenet_start" value="lh_prenet_start" readonly="true"/>
        <property name="Postnet_stop" value="lh_postnet_stop" readonly="true"/>
        <property name="Monitor_start" value="" readonly="true"/>
        <property name="Monitor_stop" value="" readonly="true"/>
        <property name="Monitor_check" value="" readonly="true"/>
        <property name="Validate" value="lh_validate" readonly="true"/>
        <property name="Update" value="" readonly="true"/>
        <property name="Init" value="" readonly="true"/>
        <property name="Fini" value="" readonly="true"/>
        <property name="Boot" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="TRUE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
  </resourcetypeList>
</cluster>
