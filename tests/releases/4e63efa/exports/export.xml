<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
  <nodeList>
    <node name="node1" id="1"/>
    <node name="node2" id="2"/>
  </nodeList>
  <clusterTransport>
    <transportNodeList>
      <transportNode nodeRef="node1">
        <transportAdapter name="priv0">
          <state value="enabled"/>
          <transportType value="dlpi"/>
          <propertyList>
            <property name="ip_address" value="10.88.1.1"/>
          </propertyList>
        </transportAdapter>
        <transportAdapter name="priv1">
          <state value="enabled"/>
          <transportType value="dlpi"/>
          <propertyList>
            <property name="ip_address" value="10.88.2.1"/>
          </propertyList>
        </transportAdapter>
      </transportNode>
      <transportNode nodeRef="node2">
        <transportAdapter name="priv0">
          <state value="enabled"/>
          <transportType value="dlpi"/>
          <propertyList>
            <property name="ip_address" value="10.88.1.2"/>
          </propertyList>
        </transportAdapter>
        <transportAdapter name="priv1">
          <state value="enabled"/>
          <transportType value="dlpi"/>
          <propertyList>
            <property name="ip_address" value="10.88.2.2"/>
          </propertyList>
        </transportAdapter>
      </transportNode>
    </transportNodeList>
  </clusterTransport>
  <clusterQuorum>
    <quorumNodeList>
      <quorumNode nodeRef="node1">
        <propertyList>
          <property name="votecount" value="1" readonly="true"/>
        </propertyList>
      </quorumNode>
      <quorumNode nodeRef="node2">
        <propertyList>
          <property name="votecount" value="1" readonly="true"/>
        </propertyList>
      </quorumNode>
    </quorumNodeList>
    <quorumDeviceList>
      <quorumDevice name="qd" type="shared_disk">
        <state value="enabled"/>
        <quorumDevicePathList>
          <quorumDevicePath nodeRef="node1">
            <state value="enabled"/>
          </quorumDevicePath>
          <quorumDevicePath nodeRef="node2">
            <state value="enabled"/>
          </quorumDevicePath>
        </quorumDevicePathList>
        <propertyList>
          <property name="added_by" value="1-1798230492679-1"/>
          <property name="path" value="/shared/quorum"/>
        </propertyList>
      </quorumDevice>
      <quorumDevice name="qs" type="quorum_server">
        <state value="enabled"/>
        <quorumDevicePathList>
          <quorumDevicePath nodeRef="node1">
            <state value="enabled"/>
          </quorumDevicePath>
          <quorumDevicePath nodeRef="node2">
            <state value="enabled"/>
          </quorumDevicePath>
        </quorumDevicePathList>
        <propertyList>
          <property name="added_by" value="1-1798230492679-2"/>
          <property name="host" value="10.88.0.101"/>
          <property name="secret_file" value="/etc/scqsd/secret"/>
        </propertyList>
      </quorumDevice>
    </quorumDeviceList>
  </clusterQuorum>
  <resourcetypeList>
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
        <property name="Installed_nodes" value="*" readonly="true"/>
        <property name="Resource_list" value="" readonly="true"/>
        <property name="Is_logical_hostname" value="FALSE" readonly="true"/>
        <property name="Is_shared_address" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcetype>
  </resourcetypeList>
  <resourcegroupList>
    <resourcegroup name="global-files-rg">
      <failoverMode value="failover"/>
      <managedState value="true"/>
      <resourcegroupNodeList>
        <resourcegroupNode nodeRef="node1"/>
        <resourcegroupNode nodeRef="node2"/>
      </resourcegroupNodeList>
      <resourcegroupResourceList>
        <resourcegroupResource resourceRef="global-files"/>
      </resourcegroupResourceList>
      <propertyList>
        <property name="Auto_start_on_new_cluster" value="TRUE"/>
        <property name="Desired_primaries" value="1"/>
        <property name="Failback" value="FALSE"/>
        <property name="Global_resources_used" value="*"/>
        <property name="Implicit_network_dependencies" value="TRUE"/>
        <property name="Load_factors" value=""/>
        <property name="Maximum_primaries" value="1"/>
        <property name="Pathprefix" value=""/>
        <property name="Pingpong_interval" value="3600"/>
        <property name="Preemption_mode" value="Has_cost"/>
        <property name="Priority" value="500"/>
        <property name="RG_affinities" value=""/>
        <property name="RG_dependencies" value=""/>
        <property name="RG_description" value=""/>
        <property name="RG_is_frozen" value="FALSE" readonly="true"/>
        <property name="RG_project_name" value="default"/>
        <property name="RG_slm_CPU_SHARES" value="1"/>
        <property name="RG_slm_pset_min" value="0"/>
        <property name="RG_slm_pset_type" value="default"/>
        <property name="RG_slm_type" value="manual"/>
        <property name="RG_system" value="FALSE"/>
        <property name="Suspend_automatic_recovery" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcegroup>
    <resourcegroup name="idle-rg">
      <failoverMode value="failover"/>
      <managedState value="false"/>
      <resourcegroupNodeList>
        <resourcegroupNode nodeRef="node1"/>
        <resourcegroupNode nodeRef="node2"/>
      </resourcegroupNodeList>
      <resourcegroupResourceList/>
      <propertyList>
        <property name="Auto_start_on_new_cluster" value="TRUE"/>
        <property name="Desired_primaries" value="1"/>
        <property name="Failback" value="FALSE"/>
        <property name="Global_resources_used" value="*"/>
        <property name="Implicit_network_dependencies" value="TRUE"/>
        <property name="Load_factors" value=""/>
        <property name="Maximum_primaries" value="1"/>
        <property name="Pathprefix" value=""/>
        <property name="Pingpong_interval" value="3600"/>
        <property name="Preemption_mode" value="Has_cost"/>
        <property name="Priority" value="500"/>
        <property name="RG_affinities" value=""/>
        <property name="RG_dependencies" value=""/>
        <property name="RG_description" value=""/>
        <property name="RG_is_frozen" value="FALSE" readonly="true"/>
        <property name="RG_project_name" value="default"/>
        <property name="RG_slm_CPU_SHARES" value="1"/>
        <property name="RG_slm_pset_min" value="0"/>
        <property name="RG_slm_pset_type" value="default"/>
        <property name="RG_slm_type" value="manual"/>
        <property name="RG_system" value="FALSE"/>
        <property name="Suspend_automatic_recovery" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcegroup>
    <resourcegroup name="web-rg">
      <failoverMode value="failover"/>
      <managedState value="true"/>
      <resourcegroupNodeList>
        <resourcegroupNode nodeRef="node1"/>
        <resourcegroupNode nodeRef="node2"/>
      </resourcegroupNodeList>
      <resourcegroupResourceList>
        <resourcegroupResource resourceRef="app1"/>
        <resourcegroupResource resourceRef="web"/>
      </resourcegroupResourceList>
      <propertyList>
        <property name="Auto_start_on_new_cluster" value="TRUE"/>
        <property name="Desired_primaries" value="1"/>
        <property name="Failback" value="TRUE"/>
        <property name="Global_resources_used" value="*"/>
        <property name="Implicit_network_dependencies" value="TRUE"/>
        <property name="Load_factors" value=""/>
        <property name="Maximum_primaries" value="1"/>
        <property name="Pathprefix" value=""/>
        <property name="Pingpong_interval" value="3600"/>
        <property name="Preemption_mode" value="Has_cost"/>
        <property name="Priority" value="500"/>
        <property name="RG_affinities" value=""/>
        <property name="RG_dependencies" value=""/>
        <property name="RG_description" value="books &amp; &lt;more&gt;"/>
        <property name="RG_is_frozen" value="FALSE" readonly="true"/>
        <property name="RG_project_name" value="default"/>
        <property name="RG_slm_CPU_SHARES" value="1"/>
        <property name="RG_slm_pset_min" value="0"/>
        <property name="RG_slm_pset_type" value="default"/>
        <property name="RG_slm_type" value="manual"/>
        <property name="RG_system" value="FALSE"/>
        <property name="Suspend_automatic_recovery" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcegroup>
    <resourcegroup name="app-rg">
      <failoverMode value="failover"/>
      <managedState value="true"/>
      <resourcegroupNodeList>
        <resourcegroupNode nodeRef="node2"/>
        <resourcegroupNode nodeRef="node1"/>
      </resourcegroupNodeList>
      <resourcegroupResourceList>
        <resourcegroupResource resourceRef="app"/>
        <resourcegroupResource resourceRef="spare"/>
      </resourcegroupResourceList>
      <propertyList>
        <property name="Auto_start_on_new_cluster" value="TRUE"/>
        <property name="Desired_primaries" value="1"/>
        <property name="Failback" value="FALSE"/>
        <property name="Global_resources_used" value="*"/>
        <property name="Implicit_network_dependencies" value="TRUE"/>
        <property name="Load_factors" value="mem@2"/>
        <property name="Maximum_primaries" value="1"/>
        <property name="Pathprefix" value=""/>
        <property name="Pingpong_interval" value="3600"/>
        <property name="Preemption_mode" value="Has_cost"/>
        <property name="Priority" value="500"/>
        <property name="RG_affinities" value="+web-rg"/>
        <property name="RG_dependencies" value=""/>
        <property name="RG_description" value=""/>
        <property name="RG_is_frozen" value="FALSE" readonly="true"/>
        <property name="RG_project_name" value="default"/>
        <property name="RG_slm_CPU_SHARES" value="1"/>
        <property name="RG_slm_pset_min" value="0"/>
        <property name="RG_slm_pset_type" value="default"/>
        <property name="RG_slm_type" value="manual"/>
        <property name="RG_system" value="FALSE"/>
        <property name="Suspend_automatic_recovery" value="FALSE" readonly="true"/>
      </propertyList>
    </resourcegroup>
  </resourcegroupList>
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
