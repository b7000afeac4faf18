<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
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
          <property name="added_by" value="1-1799485208439-3"/>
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
          <property name="added_by" value="1-1799485208439-4"/>
          <property name="host" value="10.88.0.101"/>
          <property name="secret_file" value="/etc/scqsd/secret"/>
        </propertyList>
      </quorumDevice>
    </quorumDeviceList>
  </clusterQuorum>
</cluster>
