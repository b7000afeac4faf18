"""Reads a reply of Status.  No side effects."""
from whole import job, services


def is_live(status):
    return bool(status) and status["ready"] and not status["parked"]


def members(status):
    """Machines and containers."""
    return {node["name"] for node in status["nodes"] + status["containers"] if node["member"]}


def groups(status):
    return {group["name"]: group for group in status["groups"] + status["device_groups"]
            if not group["name"].startswith(services.REPLICATED)}


def placement(status):
    """{group: the members where it is online}"""
    up = members(status)
    return {name: sorted(on["node"] for on in group["nodes"] if on["node"] in up and on["state"] in
                         ("ONLINE", "ONLINE_FAULTED", "PENDING_ONLINE_BLOCKED"))
            for name, group in groups(status).items()}


def blemishes(status, name):
    """What tells an administrator that a group does not serve; empty: it is shown as plainly Online."""
    group, up = groups(status)[name], members(status)
    active = {on["node"]: on["state"] for on in group["nodes"] if on["state"] != "OFFLINE"}
    found = [] if active else [f"{name} is offline"]
    found += [f"{name} is {state} on {node}" for node, state in active.items() if state != "ONLINE"]
    found += [f"{name} is on the lost {node}" for node in active if node not in up]
    found += [f"{resource['name']} is {on['state']}, {on['status']} on {on['node']}: {on['message']}"
              for resource in group["resources"] for on in resource["nodes"]
              if on["node"] in active and (on["state"], on["status"]) != ("ONLINE", "OK")
              and (resource["name"], on["state"], on["status"]) != job.AFTER_AN_INTERRUPTION]
    if name == services.SCALABLE_GROUP:
        found += [f"{node['name']}: {node['dispatch_fault']}" for node in status["nodes"]
                  if node["member"] and node.get("dispatch_fault")]
    return found


def shows_online(status, client):
    return is_live(status) and not any(blemishes(status, group) for group in services.NEEDS[client])


def concerns(problem, status, client):
    """It names a group that the client needs, or a node that has such a group and cannot serve it."""
    needed = services.NEEDS[client]
    if "group" in problem or "groups" in problem:
        return any(name in needed for name in [problem.get("group"), *problem.get("groups", [])])
    holders = {on["node"].partition(":")[0] for name in needed for on in groups(status)[name]["nodes"]
               if on["state"] != "OFFLINE"}
    return any(not node["member"] or node.get("dispatch_fault") or node.get("network_fault")
               for node in status["nodes"] if node["name"] == problem.get("node") and node["name"] in holders)


def has_problem(state, client, usual):
    """state: of cluster watch.  usual: the problems that it has while all clients are served."""
    status = state["status"]
    if not state["live"]:
        return bool(state["problems"])
    return any(groups(status)[name]["admin_offline"] for name in services.NEEDS[client]) or any(
        concerns(problem, status, client) for problem in state["problems"] if problem not in usual)


def disk_problems(state, is_slow=False):
    """The nodes whose system disk is a problem.  state: of cluster watch.

    The wait for a slow disk ends with each write, so it does not show that the disk was noticed."""
    lasting = [problem for problem in state["problems"]
               if not (is_slow and problem["title"].startswith("The cluster waits for"))]
    return {problem.get("node") for problem in lasting
            if "system disk" in problem["title"] or problem["title"].endswith(" is full")}


def awaited_disks(status):
    return {node["name"] for node in status["nodes"] if node.get("disk_awaited")}


def motion(status):
    """What the cluster has not finished yet."""
    return [f"{node['name']} is {node['state']}" for node in status["nodes"]
            if node["state"] not in ("UP", "DOWN")] + [
        f"{name} is {on['state']} on {on['node']}" for name, group in groups(status).items()
        for on in group["nodes"] if on["state"] in ("PENDING_ONLINE", "PENDING_OFFLINE")]


def defects(status):
    """How the cluster differs from one that has recovered completely."""
    found = [f"{node} is no member" for node in (*services.NODES, *services.CONTAINERS)
             if node not in members(status)]
    found += [f"{node['name']} is evacuated" for node in status["nodes"] if node["held_until"]]
    found += [f"the system disk of {node['name']} does not count" for node in status["nodes"]
              if node.get("disk_behind") or node.get("disk_awaited")
              or any(each["kind"].startswith("disk_") for each in node.get("impairments", []))]
    found += [text for name in groups(status) for text in blemishes(status, name)]
    found += [f"{path['node']} cannot use {disk['name']}" for disk in status["disks"]
              for path in disk["paths"] if path["status"] != "Ok"]
    found += [f"{path['a']} - {path['b']} is faulted" for path in status["paths"]
              if path["status"] != "Path online"]
    found += [f"{adapter['node']} has no public network" for adapter in status["ipmp"]
              if adapter["adapter"] == "eth0" and adapter["status"] != "Online"]
    instances = placement(status)[services.SCALABLE_GROUP]
    if instances != list(services.NODES):
        found.append(f"{services.SCALABLE_GROUP} runs only on {instances}")
    return found
