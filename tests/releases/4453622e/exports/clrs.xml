<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
  <resourceList>
    <resource name="spare" resourcegroupRef="app-rg" resourcetypeRef="ACME.app">
      <resourceNodeList>
        <resourceNode nodeRef="node2">
          <state value="disabled"/>
          <monitoredState value="true"/>
        </resourceNode>
        <resourceNode nodeRef="node1">
          <state value="disabled"/>
          <monitoredState value="true"/>
        </resourceNode>
      </resourceNodeList>
      <propertyList extension="false">
        <property name="R_description" value="" type="STRING"/>
        <property name="Failover_mode" value="NONE" type="ENUM"/>
        <property name="Resource_dependencies" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_weak" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_offline_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_project_name" value="default" type="STRING"/>
        <property name="Pre_evict" value="FALSE" type="BOOLEAN"/>
        <property name="Start_timeout" value="3600" type="INT"/>
        <property name="Stop_timeout" value="3600" type="INT"/>
      </propertyList>
      <propertyList extension="true">
        <property name="Token_lifetime" value="60" type="INT"/>
        <property name="Greeting" value="" type="STRING"/>
        <property name="Workers" value="2" type="INT"/>
      </propertyList>
    </resource>
    <resource name="global-files" resourcegroupRef="global-files-rg" resourcetypeRef="DCS.filesystem">
      <resourceNodeList>
        <resourceNode nodeRef="node1">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
        <resourceNode nodeRef="node2">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
      </resourceNodeList>
      <propertyList extension="false">
        <property name="R_description" value="" type="STRING"/>
        <property name="Failover_mode" value="SOFT" type="ENUM"/>
        <property name="Resource_dependencies" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_weak" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_offline_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_project_name" value="default" type="STRING"/>
        <property name="Pre_evict" value="FALSE" type="BOOLEAN"/>
        <property name="Start_timeout" value="300" type="INT"/>
        <property name="Stop_timeout" value="300" type="INT"/>
        <property name="Monitor_start_timeout" value="60" type="INT"/>
        <property name="Monitor_stop_timeout" value="60" type="INT"/>
        <property name="Monitor_check_timeout" value="60" type="INT"/>
        <property name="Validate_timeout" value="60" type="INT"/>
        <property name="Thorough_probe_interval" value="60" type="INT"/>
        <property name="Retry_count" value="2" type="INT"/>
        <property name="Retry_interval" value="300" type="INT"/>
      </propertyList>
      <propertyList extension="true">
        <property name="MountPoint" value="/global/files" type="STRING"/>
        <property name="Device" value="/dev/did/dsk/d2" type="STRING"/>
        <property name="GlobalDevicePaths" value="files" type="STRINGARRAY"/>
        <property name="AffinityOn" value="TRUE" type="BOOLEAN" readonly="true"/>
        <property name="FilesystemType" value="ext4" type="STRING"/>
        <property name="MountOptions" value="" type="STRING"/>
        <property name="IOTimeout" value="120" type="INT"/>
        <property name="RebootOnFailure" value="TRUE" type="BOOLEAN"/>
      </propertyList>
    </resource>
    <resource name="app1" resourcegroupRef="web-rg" resourcetypeRef="SUNW.LogicalHostname:3">
      <resourceNodeList>
        <resourceNode nodeRef="node1">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
        <resourceNode nodeRef="node2">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
      </resourceNodeList>
      <propertyList extension="false">
        <property name="R_description" value="" type="STRING"/>
        <property name="Failover_mode" value="HARD" type="ENUM"/>
        <property name="Resource_dependencies" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_weak" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_offline_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_project_name" value="default" type="STRING"/>
        <property name="Pre_evict" value="FALSE" type="BOOLEAN"/>
        <property name="Global_zone_override" value="TRUE" type="BOOLEAN"/>
        <property name="Start_timeout" value="300" type="INT"/>
        <property name="Stop_timeout" value="300" type="INT"/>
        <property name="Prenet_start_timeout" value="300" type="INT"/>
        <property name="Postnet_stop_timeout" value="300" type="INT"/>
        <property name="Monitor_start_timeout" value="300" type="INT"/>
        <property name="Monitor_stop_timeout" value="300" type="INT"/>
        <property name="Monitor_check_timeout" value="300" type="INT"/>
        <property name="Validate_timeout" value="300" type="INT"/>
        <property name="Update_timeout" value="300" type="INT"/>
        <property name="Cheap_probe_interval" value="60" type="INT"/>
        <property name="Thorough_probe_interval" value="60" type="INT"/>
        <property name="Retry_count" value="2" type="INT"/>
        <property name="Retry_interval" value="300" type="INT"/>
      </propertyList>
      <propertyList extension="true">
        <property name="HostnameList" value="app1" type="STRINGARRAY"/>
        <property name="NetIfList" value="" type="STRINGARRAY"/>
        <property name="CheckNameService" value="TRUE" type="BOOLEAN"/>
        <property name="Routed" value="FALSE" type="BOOLEAN"/>
        <property name="CheckRoute" value="TRUE" type="BOOLEAN"/>
        <property name="Route_command" value="" type="STRING"/>
      </propertyList>
    </resource>
    <resource name="web" resourcegroupRef="web-rg" resourcetypeRef="SUNW.gds:6">
      <resourceNodeList>
        <resourceNode nodeRef="node1">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
        <resourceNode nodeRef="node2">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
      </resourceNodeList>
      <propertyList extension="false">
        <property name="R_description" value="" type="STRING"/>
        <property name="Failover_mode" value="SOFT" type="ENUM"/>
        <property name="Resource_dependencies" value="app1" type="STRINGARRAY"/>
        <property name="Resource_dependencies_weak" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_offline_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_project_name" value="default" type="STRING"/>
        <property name="Pre_evict" value="FALSE" type="BOOLEAN"/>
        <property name="Start_timeout" value="300" type="INT"/>
        <property name="Stop_timeout" value="300" type="INT"/>
        <property name="Monitor_start_timeout" value="300" type="INT"/>
        <property name="Monitor_stop_timeout" value="300" type="INT"/>
        <property name="Monitor_check_timeout" value="300" type="INT"/>
        <property name="Validate_timeout" value="300" type="INT"/>
        <property name="Update_timeout" value="300" type="INT"/>
        <property name="Thorough_probe_interval" value="60" type="INT"/>
        <property name="Retry_count" value="2" type="INT"/>
        <property name="Retry_interval" value="370" type="INT"/>
        <property name="Scalable" value="FALSE" type="BOOLEAN"/>
        <property name="Network_resources_used" value="" type="STRINGARRAY"/>
        <property name="Port_list" value="80/tcp" type="STRINGARRAY"/>
        <property name="Load_balancing_policy" value="LB_WEIGHTED" type="STRING"/>
        <property name="Load_balancing_weights" value="" type="STRINGARRAY"/>
        <property name="Affinity_timeout" value="0" type="INT"/>
        <property name="UDP_affinity" value="FALSE" type="BOOLEAN"/>
        <property name="Weak_affinity" value="FALSE" type="BOOLEAN"/>
        <property name="Generic_affinity" value="FALSE" type="BOOLEAN"/>
        <property name="Round_robin" value="FALSE" type="BOOLEAN"/>
      </propertyList>
      <propertyList extension="true">
        <property name="Start_command" value="/usr/sbin/nginx -c /etc/nginx-web-rg.conf -g 'daemon off;'" type="STRING"/>
        <property name="Stop_command" value="" type="STRING"/>
        <property name="Probe_command" value="" type="STRING"/>
        <property name="Validate_command" value="" type="STRING"/>
        <property name="Probe_timeout" value="30" type="INT"/>
        <property name="Child_mon_level" value="-1" type="INT"/>
        <property name="Failover_enabled" value="TRUE" type="BOOLEAN"/>
        <property name="Log_level" value="NONE" type="ENUM"/>
        <property name="Network_aware" value="TRUE" type="BOOLEAN"/>
        <property name="Stop_signal" value="15" type="INT"/>
        <property name="Monitor_retry_count" value="4" type="INT"/>
        <property name="Monitor_retry_interval" value="2" type="INT"/>
        <property name="User" value="" type="STRING"/>
        <property name="Working_directory" value="" type="STRING"/>
        <property name="Environment_file" value="" type="STRING"/>
        <property name="Reload_command" value="" type="STRING"/>
        <property name="Local_files" value="" type="STRINGARRAY"/>
        <property name="Outage_limit" value="0" type="INT"/>
      </propertyList>
    </resource>
    <resource name="app" resourcegroupRef="app-rg" resourcetypeRef="ACME.app">
      <resourceNodeList>
        <resourceNode nodeRef="node2">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
        <resourceNode nodeRef="node1">
          <state value="enabled"/>
          <monitoredState value="true"/>
        </resourceNode>
      </resourceNodeList>
      <propertyList extension="false">
        <property name="R_description" value="" type="STRING"/>
        <property name="Failover_mode" value="NONE" type="ENUM"/>
        <property name="Resource_dependencies" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_weak" value="web" type="STRINGARRAY"/>
        <property name="Resource_dependencies_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_dependencies_offline_restart" value="" type="STRINGARRAY"/>
        <property name="Resource_project_name" value="default" type="STRING"/>
        <property name="Pre_evict" value="FALSE" type="BOOLEAN"/>
        <property name="Start_timeout" value="3600" type="INT"/>
        <property name="Stop_timeout" value="3600" type="INT"/>
      </propertyList>
      <propertyList extension="true">
        <property name="Token_lifetime" value="3600" type="INT"/>
        <property name="Greeting" value="two  blanks\and more" type="STRING"/>
        <property name="Workers" value="2" type="INT"/>
        <property name="Workers{node2}" value="8"/>
      </propertyList>
    </resource>
  </resourceList>
</cluster>
