<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
  <resourcetypeList>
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
        <property name="Calling_convention" value="RESOURCE" readonly="true"/>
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
        <property name="Abort_net" value="" readonly="true"/>
        <property name="Abort" value="" readonly="true"/>
        <property name="Position" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
    <resourcetype name="DCS.devicegroup">
      <resourcetypeRTRFile name="/usr/cluster/lib/rgm/rtreg/DCS.devicegroup"/>
      <allNodes/>
      <methodList>
        <method name="devicegroup_prenet_start" type="Prenet_start"/>
        <method name="devicegroup_postnet_stop" type="Postnet_stop"/>
        <method name="devicegroup_monitor_start" type="Monitor_start"/>
        <method name="devicegroup_monitor_stop" type="Monitor_stop"/>
        <method name="devicegroup_monitor_check" type="Monitor_check"/>
        <method name="devicegroup_validate" type="Validate"/>
        <method name="devicegroup_init" type="Init"/>
        <method name="devicegroup_fini" type="Fini"/>
        <method name="devicegroup_boot" type="Boot"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="devicegroup" readonly="true"/>
        <property name="Vendor_id" value="DCS" readonly="true"/>
        <property name="RT_description" value="Disks that one node at a time uses" readonly="true"/>
        <property name="RT_version" value="1" readonly="true"/>
        <property name="API_version" value="7" readonly="true"/>
        <property name="RT_basedir" value="/usr/cluster/lib/rgm/types/devicegroup" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Calling_convention" value="RESOURCE" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="TRUE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="FALSE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="" readonly="true"/>
        <property name="Stop" value="" readonly="true"/>
        <property name="Prenet_start" value="devicegroup_prenet_start" readonly="true"/>
        <property name="Postnet_stop" value="devicegroup_postnet_stop" readonly="true"/>
        <property name="Monitor_start" value="devicegroup_monitor_start" readonly="true"/>
        <property name="Monitor_stop" value="devicegroup_monitor_stop" readonly="true"/>
        <property name="Monitor_check" value="devicegroup_monitor_check" readonly="true"/>
        <property name="Validate" value="devicegroup_validate" readonly="true"/>
        <property name="Update" value="" readonly="true"/>
        <property name="Init" value="devicegroup_init" readonly="true"/>
        <property name="Fini" value="devicegroup_fini" readonly="true"/>
        <property name="Boot" value="devicegroup_boot" readonly="true"/>
        <property name="Abort_net" value="" readonly="true"/>
        <property name="Abort" value="" readonly="true"/>
        <property name="Position" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
    <resourcetype name="DCS.filesystem">
      <resourcetypeRTRFile name="/usr/cluster/lib/rgm/rtreg/DCS.filesystem"/>
      <allNodes/>
      <methodList>
        <method name="filesystem_start" type="Start"/>
        <method name="filesystem_stop" type="Stop"/>
        <method name="filesystem_monitor_start" type="Monitor_start"/>
        <method name="filesystem_monitor_stop" type="Monitor_stop"/>
        <method name="filesystem_monitor_check" type="Monitor_check"/>
        <method name="filesystem_validate" type="Validate"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="filesystem" readonly="true"/>
        <property name="Vendor_id" value="DCS" readonly="true"/>
        <property name="RT_description" value="File system that all members see at the same path" readonly="true"/>
        <property name="RT_version" value="1" readonly="true"/>
        <property name="API_version" value="7" readonly="true"/>
        <property name="RT_basedir" value="/usr/cluster/lib/rgm/types/filesystem" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Calling_convention" value="RESOURCE" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="TRUE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="FALSE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="filesystem_start" readonly="true"/>
        <property name="Stop" value="filesystem_stop" readonly="true"/>
        <property name="Prenet_start" value="" readonly="true"/>
        <property name="Postnet_stop" value="" readonly="true"/>
        <property name="Monitor_start" value="filesystem_monitor_start" readonly="true"/>
        <property name="Monitor_stop" value="filesystem_monitor_stop" readonly="true"/>
        <property name="Monitor_check" value="filesystem_monitor_check" readonly="true"/>
        <property name="Validate" value="filesystem_validate" readonly="true"/>
        <property name="Update" value="" readonly="true"/>
        <property name="Init" value="" readonly="true"/>
        <property name="Fini" value="" readonly="true"/>
        <property name="Boot" value="" readonly="true"/>
        <property name="Abort_net" value="" readonly="true"/>
        <property name="Abort" value="" readonly="true"/>
        <property name="Position" value="" readonly="true"/>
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
        <method name="lh_monitor_start" type="Monitor_start"/>
        <method name="lh_monitor_stop" type="Monitor_stop"/>
        <method name="lh_monitor_check" type="Monitor_check"/>
        <method name="lh_validate" type="Validate"/>
        <method name="lh_update" type="Update"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="LogicalHostname" readonly="true"/>
        <property name="Vendor_id" value="SUNW" readonly="true"/>
        <property name="RT_description" value="Logical host name: IP addresses that move with the group" readonly="true"/>
        <property name="RT_version" value="3" readonly="true"/>
        <property name="API_version" value="7" readonly="true"/>
        <property name="RT_basedir" value="/usr/cluster/lib/rgm/types/LogicalHostname" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Calling_convention" value="RESOURCE" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="TRUE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="TRUE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="lh_start" readonly="true"/>
        <property name="Stop" value="lh_stop" readonly="true"/>
        <property name="Prenet_start" value="lh_prenet_start" readonly="true"/>
        <property name="Postnet_stop" value="lh_postnet_stop" readonly="true"/>
        <property name="Monitor_start" value="lh_monitor_start" readonly="true"/>
        <property name="Monitor_stop" value="lh_monitor_stop" readonly="true"/>
        <property name="Monitor_check" value="lh_monitor_check" readonly="true"/>
        <property name="Validate" value="lh_validate" readonly="true"/>
        <property name="Update" value="lh_update" readonly="true"/>
        <property name="Init" value="" readonly="true"/>
        <property name="Fini" value="" readonly="true"/>
        <property name="Boot" value="" readonly="true"/>
        <property name="Abort_net" value="" readonly="true"/>
        <property name="Abort" value="" readonly="true"/>
        <property name="Position" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="TRUE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
    <resourcetype name="SUNW.SharedAddress:3">
      <resourcetypeRTRFile name="/usr/cluster/lib/rgm/rtreg/SUNW.SharedAddress"/>
      <allNodes/>
      <methodList>
        <method name="sa_start" type="Start"/>
        <method name="sa_stop" type="Stop"/>
        <method name="sa_prenet_start" type="Prenet_start"/>
        <method name="sa_postnet_stop" type="Postnet_stop"/>
        <method name="sa_monitor_start" type="Monitor_start"/>
        <method name="sa_monitor_stop" type="Monitor_stop"/>
        <method name="sa_monitor_check" type="Monitor_check"/>
        <method name="sa_validate" type="Validate"/>
        <method name="sa_update" type="Update"/>
      </methodList>
      <propertyList>
        <property name="Resource_type" value="SharedAddress" readonly="true"/>
        <property name="Vendor_id" value="SUNW" readonly="true"/>
        <property name="RT_description" value="Shared address: IP addresses of scalable services" readonly="true"/>
        <property name="RT_version" value="3" readonly="true"/>
        <property name="API_version" value="7" readonly="true"/>
        <property name="RT_basedir" value="/usr/cluster/lib/rgm/types/SharedAddress" readonly="true"/>
        <property name="Init_nodes" value="RG_PRIMARIES" readonly="true"/>
        <property name="Calling_convention" value="RESOURCE" readonly="true"/>
        <property name="Pkglist" value="" readonly="true"/>
        <property name="Single_instance" value="FALSE" readonly="true"/>
        <property name="Failover" value="TRUE" readonly="true"/>
        <property name="RT_system" value="FALSE"/>
        <property name="Global_zone" value="FALSE" readonly="true"/>
        <property name="Proxy" value="FALSE" readonly="true"/>
        <property name="Sysdefined_type" value="FALSE" readonly="true"/>
        <property name="Start" value="sa_start" readonly="true"/>
        <property name="Stop" value="sa_stop" readonly="true"/>
        <property name="Prenet_start" value="sa_prenet_start" readonly="true"/>
        <property name="Postnet_stop" value="sa_postnet_stop" readonly="true"/>
        <property name="Monitor_start" value="sa_monitor_start" readonly="true"/>
        <property name="Monitor_stop" value="sa_monitor_stop" readonly="true"/>
        <property name="Monitor_check" value="sa_monitor_check" readonly="true"/>
        <property name="Validate" value="sa_validate" readonly="true"/>
        <property name="Update" value="sa_update" readonly="true"/>
        <property name="Init" value="" readonly="true"/>
        <property name="Fini" value="" readonly="true"/>
        <property name="Boot" value="" readonly="true"/>
        <property name="Abort_net" value="" readonly="true"/>
        <property name="Abort" value="" readonly="true"/>
        <property name="Position" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="TRUE" readonly="true"/>
      </propertyList>
    </resourcetype>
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
        <property name="Calling_convention" value="RESOURCE" readonly="true"/>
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
        <property name="Abort_net" value="" readonly="true"/>
        <property name="Abort" value="" readonly="true"/>
        <property name="Position" value="" readonly="true"/>
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
  </resourcetypeList>
</cluster>
