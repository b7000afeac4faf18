"""A cluster with two logical hosts and two services of the 2.x API, as clusterd reports it."""


def node(name, i):
    return {"name": name, "id": i, "state": "UP", "member": True, "reachable": True, "incarnation": 1700000000000}


def resource(name, kind, group, enabled=True, **props):
    return {"name": name, "type": kind, "group": group, "enabled": enabled, "disabled_on": [],
            "properties": [{"name": k, "value": v, "extension": True} for k, v in props.items()]}


def group(name, nodes, resources, auto="TRUE"):
    return {"name": name, "managed": True, "resources": resources,
            "properties": {"Pathprefix": "/" + name, "Nodelist": nodes, "Failback": "TRUE", "Auto_start_on_new_cluster": auto, "Pingpong_interval": "300"}}


def service(name, methods, packages=()):
    return {"name": "HADS." + name, "basedir": "/opt/x", "methods": methods, "pkglist": list(packages), "properties": {"Calling_convention": "LOGICAL_HOSTS"}}


NAMED = {"Start": "start_net", "Stop": "stop_net", "Monitor_start": "fm_start"}
CONFIG = {"cluster": "demo", "types": [service("hainnamed", NAMED), service("web", {"Start": "/w/start"}),
                                       {"name": "SUNW.gds", "properties": {"Calling_convention": "RESOURCE"}}],
          "groups": [
    group("hahost1", "alpha,beta", [resource("hahost1-disks", "HADS.loghost", "hahost1", Disk_groups="/dev/sdb1", Mount_table="x"),
                                    resource("hahost1-net1", "SUNW.LogicalHostname:3", "hahost1", HostnameList="hahost1"),
                                    resource("hahost1-net2", "SUNW.LogicalHostname:3", "hahost1", HostnameList="hahost1-b"),
                                    resource("hainnamed-hahost1", "HADS.hainnamed", "hahost1")]),
    group("hahost2", "beta,alpha", [resource("hahost2-disks", "HADS.loghost", "hahost2"),
                                    resource("web-hahost2", "HADS.web", "hahost2", enabled=False)], auto="FALSE"),
    group("hahost3", "alpha,beta", [resource("hahost3-disks", "HADS.loghost", "hahost3")]),
    group("web-rg", "alpha", [resource("x", "SUNW.gds", "web-rg")])]}


def status(name, moved, states, resources):
    return {"name": name, "managed": True, "moved": moved, "moved_at": 0, "nodes": [{"node": n, "state": s} for n, s in states.items()],
            "resources": resources}


STATUS = {"cluster": "demo", "self": "alpha", "ready": True, "waiting_for": "", "moves": 41, "nodes": [node("alpha", 1), node("beta", 2)],
          "paths": [{"a": "alpha:priv0", "b": "beta:priv0", "status": "Path online"}, {"a": "alpha:priv1", "b": "beta:priv1", "status": "Path faulted"}],
          "ipmp": [{"node": "alpha", "group": "g", "adapter": "eth0", "adapter_status": "Online"}],
          "device_groups": [{**status("dg1", 1, {"beta": "ONLINE", "alpha": "OFFLINE"}, [{"name": "dg1-disks", "enabled": True, "nodes": []}]),
                             "properties": {"Kind": "lvm", "Nodelist": "beta,alpha", "Failback": "FALSE", "Preferenced": "TRUE"}}],
          "groups": [status("hahost1", 40, {"alpha": "ONLINE", "beta": "OFFLINE"},
                            [{"name": "hainnamed-hahost1", "enabled": True, "nodes": [{"node": "alpha", "state": "ONLINE", "message": ""}]}]),
                     status("hahost2", 12, {"beta": "OFFLINE", "alpha": "OFFLINE"}, [{"name": "web-hahost2", "enabled": False, "nodes": []}]),
                     status("hahost3", 3, {"alpha": "OFFLINE", "beta": "ONLINE"}, []), status("web-rg", 2, {"alpha": "ONLINE"}, [])]}
RTR = {
    "rgm_rt_HADS.hainnamed": 'RESOURCE_TYPE = hainnamed; VENDOR_ID = HADS; RT_VERSION = "1.1"; API_VERSION = 2; RT_BASEDIR = /opt/x; PKGLIST = bind9, dig;'
                             'CALLING_CONVENTION = LOGICAL_HOSTS; START = start_net; STOP = stop_net; MONITOR_START = fm_start;'
                             '{ PROPERTY = Start_timeout; DEFAULT = 60; } { PROPERTY = Service_dependencies; EXTENSION; STRINGARRAY; DEFAULT = web; }',
    "rgm_rt_HADS.web": 'RESOURCE_TYPE = web; VENDOR_ID = HADS; CALLING_CONVENTION = LOGICAL_HOSTS; START = /w/start;',
}


def table(parameters):
    name = parameters["table"]
    if name == "infrastructure":
        return {"table": name, "generation": 1, "data": {"cluster.name": "demo", "cluster.properties.level": "6"}}
    return {"table": name, "generation": 1, "data": {"rtr": RTR.get(name, "")}}


ANSWERS = {"Config": CONFIG, "Status": STATUS, "GetTable": table, "Journal": {"entries": []}, "Request": {}}
