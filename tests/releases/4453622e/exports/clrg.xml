<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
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
</cluster>
