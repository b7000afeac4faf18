<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE cluster SYSTEM "/usr/cluster/lib/xml/cluster.dtd">
<cluster name="release">
  <propertyList readonly="true">
    <property name="export_version" value="2"/>
    <property name="generation/did_instances" value="30"/>
    <property name="table/did_instances/1.added_by" value="1-1798699549053-4"/>
    <property name="table/did_instances/1.default_fencing" value="global"/>
    <property name="table/did_instances/1.name" value="d1"/>
    <property name="table/did_instances/1.nodes" value="node1,node2"/>
    <property name="table/did_instances/1.place.lun" value="1"/>
    <property name="table/did_instances/1.place.portal" value="10.88.0.101:3260"/>
    <property name="table/did_instances/1.place.target" value="iqn.2026-11.test:data"/>
    <property name="table/did_instances/1.state" value="enabled"/>
    <property name="table/did_instances/1.type" value="iscsi"/>
    <property name="table/did_instances/2.added_by" value="1-1798699549053-26"/>
    <property name="table/did_instances/2.default_fencing" value="nofencing"/>
    <property name="table/did_instances/2.id" value="naa.6001405aaaaaaaaa"/>
    <property name="table/did_instances/2.name" value="d2"/>
    <property name="table/did_instances/2.path.node1" value="/dev/disk/by-path/ip-192.0.2.1:3260-iscsi-iqn.2026-01.lab:disks-lun-1"/>
    <property name="table/did_instances/2.path.node2" value="/dev/disk/by-path/ip-192.0.2.1:3260-iscsi-iqn.2026-01.lab:disks-lun-1"/>
    <property name="table/did_instances/2.size" value="33554432"/>
    <property name="table/did_instances/2.state" value="enabled"/>
    <property name="table/did_instances/2.type" value="scsi3"/>
    <property name="generation/infrastructure" value="15"/>
    <property name="table/infrastructure/cluster.name" value="release"/>
    <property name="table/infrastructure/cluster.nodes.1.adapters.1.name" value="priv0"/>
    <property name="table/infrastructure/cluster.nodes.1.adapters.1.properties.ip_address" value="10.88.1.1"/>
    <property name="table/infrastructure/cluster.nodes.1.adapters.1.state" value="enabled"/>
    <property name="table/infrastructure/cluster.nodes.1.adapters.2.name" value="priv1"/>
    <property name="table/infrastructure/cluster.nodes.1.adapters.2.properties.ip_address" value="10.88.2.1"/>
    <property name="table/infrastructure/cluster.nodes.1.adapters.2.state" value="enabled"/>
    <property name="table/infrastructure/cluster.nodes.1.fence.1.agent" value="fence_lab"/>
    <property name="table/infrastructure/cluster.nodes.1.fence.1.passwd_file" value="/etc/cluster/secrets/f55dde4e9eae85b37ca3a7d7d0c8b525"/>
    <property name="table/infrastructure/cluster.nodes.1.fence.1.port" value="1"/>
    <property name="table/infrastructure/cluster.nodes.1.loadlimits.mem.hard" value="16"/>
    <property name="table/infrastructure/cluster.nodes.1.loadlimits.mem.soft" value="8"/>
    <property name="table/infrastructure/cluster.nodes.1.name" value="node1"/>
    <property name="table/infrastructure/cluster.nodes.1.properties.private_hostname" value="clusternode1-priv"/>
    <property name="table/infrastructure/cluster.nodes.1.properties.quorum_defaultvote" value="1"/>
    <property name="table/infrastructure/cluster.nodes.1.properties.quorum_resv_key" value="0x4C41423100000001"/>
    <property name="table/infrastructure/cluster.nodes.1.properties.quorum_vote" value="1"/>
    <property name="table/infrastructure/cluster.nodes.1.state" value="enabled"/>
    <property name="table/infrastructure/cluster.nodes.2.adapters.1.name" value="priv0"/>
    <property name="table/infrastructure/cluster.nodes.2.adapters.1.properties.ip_address" value="10.88.1.2"/>
    <property name="table/infrastructure/cluster.nodes.2.adapters.1.state" value="enabled"/>
    <property name="table/infrastructure/cluster.nodes.2.adapters.2.name" value="priv1"/>
    <property name="table/infrastructure/cluster.nodes.2.adapters.2.properties.ip_address" value="10.88.2.2"/>
    <property name="table/infrastructure/cluster.nodes.2.adapters.2.state" value="enabled"/>
    <property name="table/infrastructure/cluster.nodes.2.fence.1.agent" value="fence_lab"/>
    <property name="table/infrastructure/cluster.nodes.2.fence.1.passwd_file" value="/etc/cluster/secrets/f55dde4e9eae85b37ca3a7d7d0c8b525"/>
    <property name="table/infrastructure/cluster.nodes.2.fence.1.port" value="2"/>
    <property name="table/infrastructure/cluster.nodes.2.name" value="node2"/>
    <property name="table/infrastructure/cluster.nodes.2.properties.private_hostname" value="second-priv"/>
    <property name="table/infrastructure/cluster.nodes.2.properties.quorum_defaultvote" value="1"/>
    <property name="table/infrastructure/cluster.nodes.2.properties.quorum_resv_key" value="0x4C41423100000002"/>
    <property name="table/infrastructure/cluster.nodes.2.properties.quorum_vote" value="1"/>
    <property name="table/infrastructure/cluster.nodes.2.state" value="enabled"/>
    <property name="table/infrastructure/cluster.properties.cluster_id" value="0x4C414231"/>
    <property name="table/infrastructure/cluster.properties.fencing_action" value="reboot"/>
    <property name="table/infrastructure/cluster.properties.installmode" value="disabled"/>
    <property name="table/infrastructure/cluster.properties.level" value="3"/>
    <property name="table/infrastructure/cluster.properties.quarantine_deaths" value="7"/>
    <property name="table/infrastructure/cluster.properties.quarantine_minutes" value="20"/>
    <property name="table/infrastructure/cluster.properties.restrict_output" value="enabled"/>
    <property name="table/infrastructure/cluster.properties.takeover_time" value="2000"/>
    <property name="table/infrastructure/cluster.properties.takeover_time_highest" value="3000"/>
    <property name="table/infrastructure/cluster.properties.transport_heartbeat_timeout" value="10000"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.name" value="qd"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.properties.added_by" value="1-1798699549053-2"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.properties.path" value="/shared/quorum"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.properties.path_1" value="enabled"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.properties.path_2" value="enabled"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.properties.type" value="shared_disk"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.properties.votecount" value="1"/>
    <property name="table/infrastructure/cluster.quorum_devices.1.state" value="enabled"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.name" value="qs"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.added_by" value="1-1798699549053-3"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.host" value="10.88.0.101"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.path_1" value="enabled"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.path_2" value="enabled"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.secret_file" value="/etc/scqsd/secret"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.type" value="quorum_server"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.properties.votecount" value="1"/>
    <property name="table/infrastructure/cluster.quorum_devices.2.state" value="enabled"/>
    <property name="table/infrastructure/cluster.state" value="enabled"/>
    <property name="generation/rgm_rg_app-rg" value="27"/>
    <property name="generation/rgm_rg_files" value="34"/>
    <property name="table/rgm_rg_files/rg.managed" value="TRUE"/>
    <property name="table/rgm_rg_files/rg.prop.Nodelist" value="node1,node2"/>
    <property name="table/rgm_rg_files/rs.files-devices.enabled" value="TRUE"/>
    <property name="table/rgm_rg_files/rs.files-devices.ext.Devices" value="d2"/>
    <property name="table/rgm_rg_files/rs.files-devices.ext.Kind" value="rawdisk"/>
    <property name="table/rgm_rg_files/rs.files-devices.monitored" value="TRUE"/>
    <property name="table/rgm_rg_files/rs.files-devices.type" value="DCS.devicegroup"/>
    <property name="generation/rgm_rg_global-files-rg" value="39"/>
    <property name="generation/rgm_rg_idle-rg" value="28"/>
    <property name="all_nodes/idle-rg" value="true"/>
    <property name="generation/rgm_rg_web-rg" value="23"/>
    <property name="generation/rgm_rt_ACME.app" value="17"/>
    <property name="table/rgm_rt_ACME.app/rtr" value="RESOURCE_TYPE = app; VENDOR_ID = ACME; RT_BASEDIR = /usr/bin; START = true; STOP = true;&#10;{ PROPERTY = Token_lifetime; EXTENSION; INT; DEFAULT = 60; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Greeting; EXTENSION; STRING; DEFAULT = &quot;&quot;; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Workers; EXTENSION; PER_NODE; INT; DEFAULT = 2; TUNABLE = ANYTIME; }&#10;"/>
    <property name="generation/rgm_rt_DCS.devicegroup" value="31"/>
    <property name="table/rgm_rt_DCS.devicegroup/rtr" value="# The disks of a device group: one node at a time uses them.  `cldevicegroup create` makes a resource of this type in a group of its own.&#10;&#10;RESOURCE_TYPE  = &quot;devicegroup&quot;;&#10;VENDOR_ID      = DCS;&#10;RT_DESCRIPTION = &quot;Disks that one node at a time uses&quot;;&#10;RT_VERSION     = &quot;1&quot;;&#10;API_VERSION    = 7;&#10;FAILOVER       = TRUE;&#10;SINGLE_INSTANCE = FALSE;&#10;INIT_NODES     = RG_PRIMARIES;&#10;RT_BASEDIR     = /usr/cluster/lib/rgm/types/devicegroup;&#10;&#10;PRENET_START   = devicegroup_prenet_start;&#10;POSTNET_STOP   = devicegroup_postnet_stop;&#10;VALIDATE       = devicegroup_validate;&#10;INIT           = devicegroup_init;&#10;FINI           = devicegroup_fini;&#10;BOOT           = devicegroup_boot;&#10;MONITOR_START  = devicegroup_monitor_start;&#10;MONITOR_STOP   = devicegroup_monitor_stop;&#10;MONITOR_CHECK  = devicegroup_monitor_check;&#10;&#10;#$holds only disks=Devices volumes=Kind&#10;&#10;{ PROPERTY = Prenet_start_timeout;  DEFAULT = 300; }&#10;{ PROPERTY = Postnet_stop_timeout;  DEFAULT = 300; }&#10;{ PROPERTY = Validate_timeout;      DEFAULT = 120; }&#10;{ PROPERTY = Init_timeout;          DEFAULT = 300; }&#10;{ PROPERTY = Fini_timeout;          DEFAULT = 300; }&#10;{ PROPERTY = Boot_timeout;          DEFAULT = 300; }&#10;{ PROPERTY = Monitor_start_timeout; DEFAULT = 60; }&#10;{ PROPERTY = Monitor_stop_timeout;  DEFAULT = 60; }&#10;{ PROPERTY = Monitor_check_timeout; DEFAULT = 60; }&#10;&#10;# SOFT: if a node cannot take the disks, another one tries.  If the disks are still in use, they stay on this node, which does not reboot.&#10;{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }&#10;&#10;{&#10;&#9;PROPERTY = Kind;&#10;&#9;EXTENSION;&#10;&#9;ENUM { rawdisk, lvm, md, drbd };&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;What keeps the disks together: nothing (rawdisk), an LVM volume group, a RAID array (md), a DRBD resource&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Devices;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;For rawdisk and md: device ids, such as d4.  For lvm and drbd: the name of the volume group or DRBD resource, if it is not that of the device group.  For drbd also: NODE:DISK of two nodes&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Preferenced;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;TRUE: the node list is in the order of preference.  FALSE: the resource groups that use the disks choose the node&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Numsecondaries;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = 1;&#10;&#9;MAX = 63;&#10;&#9;DEFAULT = 1;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;How many other nodes must be ready to take over; with fewer the group is degraded&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Minor;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = 100;&#10;&#9;MAX = 999;&#10;&#9;DEFAULT = 100;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;For drbd with NODE:DISK: the number of the DRBD device.  Its TCP port is 7700 plus this number&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = MountPoint;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;For rawdisk, and drbd with NODE:DISK: the device gets a file system, and a line in /etc/fstab with this mount point&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Format;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = FALSE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;For rawdisk, and drbd with NODE:DISK: disks without valid data may be formatted.  TRUE only while cldevicegroup create runs&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Copy_from;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;With Format: the node whose files in MountPoint are copied to the new file system&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Owner;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;With Copy_from: the user who owns the top directory; empty: its owner on that node&quot;;&#10;}&#10;"/>
    <property name="generation/rgm_rt_DCS.filesystem" value="36"/>
    <property name="table/rgm_rt_DCS.filesystem/rtr" value="# A cluster file system: an ordinary file system on a device group, which all members see at the same path.&#10;&#10;RESOURCE_TYPE  = &quot;filesystem&quot;;&#10;VENDOR_ID      = DCS;&#10;RT_DESCRIPTION = &quot;File system that all members see at the same path&quot;;&#10;RT_VERSION     = &quot;1&quot;;&#10;API_VERSION    = 7;&#10;FAILOVER       = TRUE;&#10;SINGLE_INSTANCE = FALSE;&#10;INIT_NODES     = RG_PRIMARIES;&#10;RT_BASEDIR     = /usr/cluster/lib/rgm/types/filesystem;&#10;&#10;START          = filesystem_start;&#10;STOP           = filesystem_stop;&#10;VALIDATE       = filesystem_validate;&#10;MONITOR_START  = filesystem_monitor_start;&#10;MONITOR_STOP   = filesystem_monitor_stop;&#10;MONITOR_CHECK  = filesystem_monitor_check;&#10;&#10;#$holds only disks=GlobalDevicePaths,Device&#10;&#10;{ PROPERTY = Start_timeout;         DEFAULT = 300; }&#10;{ PROPERTY = Stop_timeout;          DEFAULT = 300; }&#10;{ PROPERTY = Validate_timeout;      DEFAULT = 60; }&#10;{ PROPERTY = Monitor_start_timeout; DEFAULT = 60; }&#10;{ PROPERTY = Monitor_stop_timeout;  DEFAULT = 60; }&#10;{ PROPERTY = Monitor_check_timeout; DEFAULT = 60; }&#10;{ PROPERTY = Failover_mode;         DEFAULT = SOFT; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Thorough_probe_interval; DEFAULT = 60; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Retry_count;           DEFAULT = 2;    TUNABLE = ANYTIME; }&#10;{ PROPERTY = Retry_interval;        DEFAULT = 300;  TUNABLE = ANYTIME; }&#10;&#10;{&#10;&#9;PROPERTY = MountPoint;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;Directory where all members mount it, such as /global/web; it is created&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Device;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;The block device with the file system, such as /dev/did/dsk/d4, or what mount(8) needs, such as filer:/export/web&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = GlobalDevicePaths;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;The device group with this device, if there is one; the server runs where its disks are&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = AffinityOn;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = NONE;&#10;&#9;DESCRIPTION = &quot;The server is always on the node that has the disks&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = FilesystemType;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;ext4&quot;;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;ext4, xfs, btrfs: on a device group.  nfs, ceph, glusterfs, gfs2, ocfs2: each member mounts it by itself.  device: see cldevice share&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = MountOptions;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;Options of mount(8) for the device, separated by commas&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = IOTimeout;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = 1;&#10;&#9;DEFAULT = 120;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Time in which the device has to answer the fault monitor, in seconds&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = RebootOnFailure;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;The primary reboots when the device does not answer, if another node can take over&quot;;&#10;}&#10;"/>
    <property name="generation/rgm_rt_SUNW.LogicalHostname:3" value="1"/>
    <property name="table/rgm_rt_SUNW.LogicalHostname:3/rtr" value="# One or more IP addresses that move with their group from node to node.&#10;&#10;RESOURCE_TYPE  = &quot;LogicalHostname&quot;;&#10;VENDOR_ID      = SUNW;&#10;RT_DESCRIPTION = &quot;Logical host name: IP addresses that move with the group&quot;;&#10;RT_VERSION     = &quot;3&quot;;&#10;API_VERSION    = 7;&#10;FAILOVER       = TRUE;&#10;INIT_NODES     = RG_PRIMARIES;&#10;GLOBAL_ZONE    = TRUE;&#10;RT_BASEDIR     = /usr/cluster/lib/rgm/types/LogicalHostname;&#10;&#10;# Plumb, up, down, unplumb.&#10;PRENET_START   = lh_prenet_start;&#10;START          = lh_start;&#10;STOP           = lh_stop;&#10;POSTNET_STOP   = lh_postnet_stop;&#10;VALIDATE       = lh_validate;&#10;UPDATE         = lh_update;&#10;MONITOR_START  = lh_monitor_start;&#10;MONITOR_STOP   = lh_monitor_stop;&#10;MONITOR_CHECK  = lh_monitor_check;&#10;&#10;#$holds nothing&#10;#$upgrade&#10;&#10;{ PROPERTY = Prenet_start_timeout; MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Start_timeout;        MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Stop_timeout;         MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Postnet_stop_timeout; MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Validate_timeout;     MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Update_timeout;        DEFAULT = 300; }&#10;{ PROPERTY = Monitor_start_timeout; DEFAULT = 300; }&#10;{ PROPERTY = Monitor_stop_timeout;  DEFAULT = 300; }&#10;{ PROPERTY = Monitor_check_timeout; DEFAULT = 300; }&#10;&#10;# If an address cannot be removed, the node must not go on: the address would be up on two nodes.&#10;{ PROPERTY = Failover_mode; DEFAULT = HARD; TUNABLE = ANYTIME; }&#10;&#10;{ PROPERTY = Retry_count;             DEFAULT = 2;   TUNABLE = ANYTIME; }&#10;{ PROPERTY = Retry_interval;          DEFAULT = 300; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Thorough_probe_interval; DEFAULT = 60;  TUNABLE = ANYTIME; }&#10;{ PROPERTY = Cheap_probe_interval;    DEFAULT = 60;  TUNABLE = ANYTIME; }&#10;&#10;{&#10;&#9;PROPERTY = HostnameList;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;ARRAY_MINSIZE = 1;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Host names in one subnet; every node must be able to resolve them&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = NetIfList;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;group@node for each node of the group; if empty, the interface is chosen by subnet&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = CheckNameService;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;If FALSE, start and monitor do not use the name service&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Routed;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = FALSE;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;If TRUE, an address may be outside the subnets of the node; routers must learn where it is&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = CheckRoute;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;If TRUE, the monitor tests whether the routers send a routed address to this node&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Route_command;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Program that gets the arguments up or down, and the address, when an address comes and goes&quot;;&#10;}&#10;"/>
    <property name="generation/rgm_rt_SUNW.SharedAddress:3" value="1"/>
    <property name="table/rgm_rt_SUNW.SharedAddress:3/rtr" value="# One or more IP addresses of a scalable service.  They are up on one node at a time, and can move to another one.&#10;&#10;RESOURCE_TYPE  = &quot;SharedAddress&quot;;&#10;VENDOR_ID      = SUNW;&#10;RT_DESCRIPTION = &quot;Shared address: IP addresses of scalable services&quot;;&#10;RT_VERSION     = &quot;3&quot;;&#10;API_VERSION    = 7;&#10;FAILOVER       = TRUE;&#10;INIT_NODES     = RG_PRIMARIES;&#10;RT_BASEDIR     = /usr/cluster/lib/rgm/types/SharedAddress;&#10;&#10;# Plumb, up, down, unplumb.&#10;PRENET_START   = sa_prenet_start;&#10;START          = sa_start;&#10;STOP           = sa_stop;&#10;POSTNET_STOP   = sa_postnet_stop;&#10;VALIDATE       = sa_validate;&#10;UPDATE         = sa_update;&#10;MONITOR_START  = sa_monitor_start;&#10;MONITOR_STOP   = sa_monitor_stop;&#10;MONITOR_CHECK  = sa_monitor_check;&#10;&#10;#$holds nothing&#10;#$upgrade&#10;&#10;{ PROPERTY = Prenet_start_timeout; MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Start_timeout;        MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Stop_timeout;         MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Postnet_stop_timeout; MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Validate_timeout;     MIN = 60; DEFAULT = 300; }&#10;{ PROPERTY = Update_timeout;        DEFAULT = 300; }&#10;{ PROPERTY = Monitor_start_timeout; DEFAULT = 300; }&#10;{ PROPERTY = Monitor_stop_timeout;  DEFAULT = 300; }&#10;{ PROPERTY = Monitor_check_timeout; DEFAULT = 300; }&#10;&#10;# If an address cannot be removed, the node must not go on: the address would be up on two nodes.&#10;{ PROPERTY = Failover_mode; DEFAULT = HARD; TUNABLE = ANYTIME; }&#10;&#10;{ PROPERTY = Retry_count;             DEFAULT = 2;   TUNABLE = ANYTIME; }&#10;{ PROPERTY = Retry_interval;          DEFAULT = 300; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Thorough_probe_interval; DEFAULT = 60;  TUNABLE = ANYTIME; }&#10;{ PROPERTY = Cheap_probe_interval;    DEFAULT = 60;  TUNABLE = ANYTIME; }&#10;&#10;{&#10;&#9;PROPERTY = HostnameList;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;ARRAY_MINSIZE = 1;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Host names in one subnet; every node must be able to resolve them&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = NetIfList;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;group@node for each node of the group; if empty, the interface is chosen by subnet&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = CheckNameService;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;If FALSE, start and monitor do not use the name service&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = AuxNodeList;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Nodes outside the Nodelist that also run instances of the services, but never have the address&quot;;&#10;}&#10;"/>
    <property name="generation/rgm_rt_SUNW.gds:6" value="16"/>
    <property name="table/rgm_rt_SUNW.gds:6/rtr" value="# Generic data service: makes any program highly available.  Its properties contain the commands that start, stop and check the program.&#10;&#10;RESOURCE_TYPE  = &quot;gds&quot;;&#10;VENDOR_ID      = SUNW;&#10;RT_DESCRIPTION = &quot;Generic data service&quot;;&#10;RT_VERSION     = &quot;6&quot;;&#10;API_VERSION    = 7;&#10;# FAILOVER must be FALSE, otherwise the type could not be used in scalable groups.  The administrator chooses with Scalable (below) when the&#10;# resource is created.  FALSE, the default: the resource belongs to a failover group and runs on one node at a time.  TRUE: it belongs to&#10;# a scalable group and runs on several nodes.&#10;FAILOVER       = FALSE;&#10;INIT_NODES     = RG_PRIMARIES;&#10;RT_BASEDIR     = /usr/cluster/lib/rgm/types/gds;&#10;&#10;START          = gds_svc_start;&#10;STOP           = gds_svc_stop;&#10;VALIDATE       = gds_validate;&#10;UPDATE         = gds_update;&#10;MONITOR_START  = gds_monitor_start;&#10;MONITOR_STOP   = gds_monitor_stop;&#10;MONITOR_CHECK  = gds_monitor_check;&#10;&#10;#$upgrade&#10;&#10;{ PROPERTY = Start_timeout;         DEFAULT = 300; }&#10;{ PROPERTY = Stop_timeout;          DEFAULT = 300; }&#10;{ PROPERTY = Validate_timeout;      DEFAULT = 300; }&#10;{ PROPERTY = Update_timeout;        DEFAULT = 300; }&#10;{ PROPERTY = Monitor_start_timeout; DEFAULT = 300; }&#10;{ PROPERTY = Monitor_stop_timeout;  DEFAULT = 300; }&#10;{ PROPERTY = Monitor_check_timeout; DEFAULT = 300; }&#10;&#10;{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Thorough_probe_interval; MIN = 1; MAX = 3600; DEFAULT = 60; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Retry_count; MIN = 0; MAX = 10; DEFAULT = 2; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Retry_interval; MAX = 3600; DEFAULT = 370; TUNABLE = ANYTIME; }&#10;&#10;{ PROPERTY = Scalable; DEFAULT = FALSE; TUNABLE = AT_CREATION; }&#10;{ PROPERTY = Load_balancing_policy; DEFAULT = LB_WEIGHTED; TUNABLE = AT_CREATION; }&#10;{ PROPERTY = Load_balancing_weights; DEFAULT = &quot;&quot;; TUNABLE = ANYTIME; }&#10;{ PROPERTY = Network_resources_used; DEFAULT = &quot;&quot;; TUNABLE = ANYTIME; }&#10;# Required if Network_aware is TRUE.  The Validate method checks that.&#10;{ PROPERTY = Port_list; DEFAULT = &quot;&quot;; TUNABLE = AT_CREATION; }&#10;&#10;{&#10;&#9;PROPERTY = Start_command;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;MINLENGTH = 1;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Command line that starts the application&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Stop_command;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Command line that stops the application and returns when it has ended&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Probe_command;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Command line that checks the application; exit status 0 (good) to 100 (failed), or 201 (fail over at once)&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Validate_command;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Command line that checks the configuration; exit status 0 if it is good&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Probe_timeout;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = 2;&#10;&#9;DEFAULT = 30;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Timeout of a probe, in seconds&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Child_mon_level;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = -1;&#10;&#9;DEFAULT = -1;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;Number of generations of child processes to monitor; -1: all&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Failover_enabled;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;If FALSE, the application is only restarted on the same node and never fails over&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Log_level;&#10;&#9;EXTENSION;&#10;&#9;ENUM { NONE, INFO, ERR };&#10;&#9;DEFAULT = NONE;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Which messages are written to the log files of the resource&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Network_aware;&#10;&#9;EXTENSION;&#10;&#9;BOOLEAN;&#10;&#9;DEFAULT = TRUE;&#10;&#9;TUNABLE = AT_CREATION;&#10;&#9;DESCRIPTION = &quot;If FALSE, the resource needs no Port_list and is not probed by connections&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Stop_signal;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = 1;&#10;&#9;MAX = 64;&#10;&#9;DEFAULT = 15;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Signal that stops the application if there is no Stop_command&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Monitor_retry_count;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = -1;&#10;&#9;DEFAULT = 4;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Maximum number of restarts of the fault monitor within Monitor_retry_interval&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Monitor_retry_interval;&#10;&#9;EXTENSION;&#10;&#9;INT;&#10;&#9;MIN = -1;&#10;&#9;DEFAULT = 2;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Period, in minutes, in which restarts of the fault monitor are counted&quot;;&#10;}&#10;&#10;# Sun Cluster does not have the following properties.&#10;{&#10;&#9;PROPERTY = User;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;User who runs all commands; empty: root&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Working_directory;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;Directory in which all commands run&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Environment_file;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = WHEN_DISABLED;&#10;&#9;DESCRIPTION = &quot;File with lines NAME=VALUE: the variables of all commands&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Reload_command;&#10;&#9;EXTENSION;&#10;&#9;STRING;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Command line for cluster service reload; $MAINPID is the process of the application&quot;;&#10;}&#10;{&#10;&#9;PROPERTY = Local_files;&#10;&#9;EXTENSION;&#10;&#9;STRINGARRAY;&#10;&#9;DEFAULT = &quot;&quot;;&#10;&#9;TUNABLE = ANYTIME;&#10;&#9;DESCRIPTION = &quot;Files and directories that the application writes, and that need not move with it&quot;;&#10;}&#10;"/>
  </propertyList>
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
          <property name="added_by" value="1-1798699549053-2"/>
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
          <property name="added_by" value="1-1798699549053-3"/>
          <property name="host" value="10.88.0.101"/>
          <property name="secret_file" value="/etc/scqsd/secret"/>
        </propertyList>
      </quorumDevice>
    </quorumDeviceList>
  </clusterQuorum>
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
