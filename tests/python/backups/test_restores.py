"""What a node restores with the real restic, from a healthy bucket and from a damaged one."""

from helpers.s3_bucket import Fault

NAME = "shop_data"


def fetch(node, backup, name=NAME, **arguments):
    return node.request("fetch", backup=backup, name=name, prefix="", without=[], **arguments)


def test_a_restore_only_reads_the_bucket(restic_node):
    node = restic_node
    node.write(NAME, {"day": "monday", "rows/1": "a row"})
    assert node.back_up().status == 0
    node.bucket.faults.append(Fault("PUT|DELETE"))

    assert fetch(node, node.backups()[-1], "rehearsal").status == 0
    assert node.files("rehearsal") == node.files(NAME)
