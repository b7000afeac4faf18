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
      - alert: ParhelionLeaseLow
        expr: min_over_time(parhelion_lease_slack_seconds[10m]) < parhelion_takeover_time_seconds / 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has nearly lost its lease"
          description: "A node without a lease parks or panics. Look for pauses of the machine or the interconnect, or raise takeover_time."
      - alert: ParhelionGroupFlapping
        expr: max by (job, group) (changes(parhelion_group_last_gap_seconds[1h])) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} was interrupted several times within an hour"
          description: "cluster timeline -g {{ $labels.group }} gives the reasons."
