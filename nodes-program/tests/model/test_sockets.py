"""What a container's sockets say."""

import pytest

from model.sockets import open_ports, parse_sockets, wrongly_bound

ANY, ANY6 = "00000000", "0" * 32
LOOPBACKS = ["0100007F", "0B00007F", f"{'0' * 24}01000000", f"{'0' * 16}FFFF00000100007F"]
OWN, OWN_MAPPED, OTHER = "0501000A", f"{'0' * 16}FFFF00000501000A", "0502000A"


def sockets(*addresses, state="0A"):
    return list(parse_sockets(f" 0: {address}:1F40 00000000:0000 {state} 0:0" for address in addresses))


def test_only_listening_sockets_beyond_the_loopback_count():
    assert open_ports(sockets(*LOOPBACKS)) == []
    assert open_ports(sockets(OWN, state="01")) == []
    assert [open_ports(sockets(address)) for address in (ANY, ANY6, OTHER)] == [[8000]] * 3


@pytest.mark.parametrize(
    ("addresses", "wrong"),
    [
        ([], "None"),
        ([ANY], "None"),
        ([ANY6], "None"),
        ([OWN_MAPPED], "None"),
        ([LOOPBACKS[0], OWN], "None"),
        ([OTHER], "10.0.2.5:8000"),
        ([LOOPBACKS[2]], "[::1]:8000"),
    ],
)
def test_a_routed_port_must_accept_the_address_of_the_proxy_network(addresses, wrong):
    assert str(wrongly_bound(sockets(*addresses), [80, 8000], "10.0.1.5")) == wrong
