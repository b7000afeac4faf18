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
</cluster>
