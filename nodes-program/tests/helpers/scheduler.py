"""The filters of the tests' scheduler. They share no code with the product, so they can contradict it."""


def is_allowed(node, body):
    values = {"node.id": node.id, "node.hostname": node.hostname, **node.reported}
    for text in (body["TaskTemplate"].get("Placement") or {}).get("Constraints") or []:
        key, wanted = text.replace(" ", "").replace("!=", "==").split("==")
        _, is_label, label = key.partition("node.labels.")
        actual = node.labels.get(label, "") if is_label else values[key.lower()]
        if (actual.lower() == wanted.lower()) == ("!=" in text):
            return False
    return True


def has_room(node, body, neighbours):
    if not memory_of(body) and not ports_of(body):
        return True
    bodies = [body, *neighbours]
    is_port_taken = any(ports_of(body) & ports_of(other) for other in bodies[1:])
    return not is_port_taken and sum(map(memory_of, bodies)) <= node.resources["MemoryBytes"]


def memory_of(body):
    return ((body["TaskTemplate"].get("Resources") or {}).get("Reservations") or {}).get("MemoryBytes", 0)


def ports_of(body):
    ports = (body.get("EndpointSpec") or {}).get("Ports") or []
    return {port["PublishedPort"] for port in ports if port["PublishMode"] == "host"}
