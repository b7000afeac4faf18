# Alert rules for Prometheus.  Scrape all nodes of a cluster in one job: each member reports the whole cluster, and the rules make one alert of that.
groups:
  - name: parhelion
    rules:
      - alert: ParhelionClusterDown
        expr: >-
          max by (job) (parhelion_member) == 0
          or (max by (job) (present_over_time(parhelion_member[1d])) unless max by (job) (parhelion_member))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No member of cluster {{ $labels.job }} answers"
          description: "Run cluster status on a node."
      - alert: ParhelionNodeOutOfContact
        expr: parhelion_stale{reason=~"parked|no_quorum|no_ring"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost contact with the cluster"
          description: "Check the interconnect. cluster status on that node says more."
      - alert: ParhelionGroupDown
        expr: max by (job, group) (parhelion_group_primaries) == 0 and min by (job, group) (parhelion_group_wanted) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.group }} is down"
          description: "clresourcegroup explain {{ $labels.group }} gives the reason and the cure."
      - alert: ParhelionResourceFaulted
        expr: max by (job, node, resource) (parhelion_resource_state{status="FAULTED"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.resource }} is faulted on {{ $labels.node }}"
          description: "cluster status --short gives the reason and the cure."
      - alert: ParhelionNodeDown
        expr: max by (job, node) (parhelion_node_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is down"
          description: "Start it. It joins the cluster by itself."
      - alert: ParhelionNoSpareNode
        expr: >-
          max by (job, group) (parhelion_group_spare_nodes) == 0 and max by (job, group) (parhelion_group_primaries) == 1
          unless on (job) parhelion_node_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No other node can take {{ $labels.group }}"
          description: "clresourcegroup explain {{ $labels.group }} gives the reasons."
      - alert: ParhelionQuorumDeviceDown
        expr: min by (job, device) (parhelion_quorum_device_up) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Quorum device {{ $labels.device }} is offline"
          description: "If a node fails now, the cluster may stop. See clquorum status."
      - alert: ParhelionLinkDown
        expr: min by (job, link) (parhelion_link_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} of the interconnect is broken"
          description: "clinterconnect status lists the broken paths."
      - alert: ParhelionPublicAdapterDown
        expr: min by (job, node, adapter) (parhelion_public_adapter_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Public adapter {{ $labels.adapter }} of {{ $labels.node }} has failed"
          description: "Check its cable and its switch port."
      - alert: ParhelionDiskPathDown
        expr: min by (job, node) (parhelion_disk_path_up) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} cannot use a shared disk"
          description: "cldevice status lists the paths."
      - alert: ParhelionFilesystemLow
        expr: max by (job, node, path) (parhelion_filesystem_low)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.node }} is full or nearly so"
          description: "Remove files from that file system, or enlarge it."
      - alert: ParhelionNodeImpaired
        expr: max by (job, node, kind) (parhelion_node_impaired)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is impaired: {{ $labels.kind }}"
          description: "cluster status --short gives the reason and the cure."
      - alert: ParhelionLeaseLow
        expr: min_over_time(parhelion_lease_slack_seconds[10m]) < parhelion_takeover_time_seconds / 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has nearly lost its lease"
          description: "A node without a lease parks or panics. Look for pauses of the machine or the interconnect, or raise takeover_time."
      - alert: ParhelionGroupFlapping
        expr: max by (job, group) (increase(parhelion_group_interruptions_total[1h])) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} was interrupted several times within an hour"
          description: "cluster timeline -g {{ $labels.group }} gives the reasons."
      - alert: ParhelionDatabaseUnprotected
        expr: max by (job, database) (parhelion_database_protected) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No replica of {{ $labels.database }} can take over"
          description: "cluster database status {{ $labels.database }} gives the reason."
      - alert: ParhelionDatabaseInstanceNotReady
        expr: >-
          max by (job, database, node) (parhelion_database_ready) == 0
          and on (job, database, node) parhelion_database_role{role=~"primary|standby_leader|replica|waiting"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} fails its checks on {{ $labels.node }}"
          description: "cluster database status {{ $labels.database }} gives the reason."
      - alert: ParhelionDatabaseReplicaLags
        expr: >-
          max by (job, database, node) (parhelion_database_lag_seconds) > 300
          and on (job, database, node) parhelion_database_role{role=~"standby_leader|replica"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} on {{ $labels.node }} is more than 5 minutes behind"
          description: "A failover to it takes longer. Look for a slow disk, or a long query on that replica."
      - alert: ParhelionDatabasePeerDown
        expr: max by (job, database) (parhelion_database_peer_streams) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} does not replicate with its peer"
          description: "Run cluster database status {{ $labels.database }} on both sides."
      - alert: ParhelionDatabaseSlotUnsafe
        expr: max by (job, database) (parhelion_database_slots_unsafe) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A replication slot of {{ $labels.database }} is lost, or might not survive a failover"
          description: "cluster database slots {{ $labels.database }} lists them."
      - alert: ParhelionArchiveFailing
        expr: max by (job, database) (parhelion_database_archive_ok) == 0 unless on (job, database) parhelion_database_archive_foreign == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.database }} does not archive its log"
          description: "A restore would lack the latest commits. cluster database status {{ $labels.database }} gives the reason."
      - alert: ParhelionArchiveForeign
        expr: max by (job, database) (parhelion_database_archive_foreign) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} takes no backups, because another cluster owns its repository"
          description: "cluster database status {{ $labels.database }} gives the cure."
      # Twice the default Backup_interval.  Change it together with that property.
      - alert: ParhelionBackupOld
        expr: time() - max by (job, database) (parhelion_database_backup_timestamp_seconds) > 2 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The last good backup of {{ $labels.database }} is {{ $value | humanizeDuration }} old"
          description: "cluster database status {{ $labels.database }} gives the reason."
      - alert: ParhelionBackupUntried
        expr: max by (job, database) (parhelion_database_backup_untried) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The last full backup of {{ $labels.database }} has not been restored on trial"
          description: "cluster database status {{ $labels.database }} gives the reason. Then run cluster database verify {{ $labels.database }}."
      # These three cover every problem of the status, also those that have a rule above.
      - alert: ParhelionOutage
        expr: max by (job, group, node) (parhelion_problem{level="down"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Something is down in cluster {{ $labels.job }}{{ with $labels.group }}, group {{ . }}{{ end }}{{ with $labels.node }}, node {{ . }}{{ end }}"
          description: "cluster status --short gives the reason and the cure."
      - alert: ParhelionRisk
        expr: max by (job, group, node) (parhelion_problem{level="risk"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Something is at risk in cluster {{ $labels.job }}{{ with $labels.group }}, group {{ . }}{{ end }}{{ with $labels.node }}, node {{ . }}{{ end }}"
          description: "cluster status --short gives the reason and the cure."
      - alert: ParhelionWorkDoesNotEnd
        expr: max by (job, group, node) (parhelion_problem{level="motion"})
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "Routine work has lasted 6 hours in cluster {{ $labels.job }}{{ with $labels.group }}, group {{ . }}{{ end }}{{ with $labels.node }}, node {{ . }}{{ end }}"
          description: "cluster status --short gives the reason and the cure."
