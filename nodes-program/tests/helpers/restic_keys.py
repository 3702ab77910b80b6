"""Makes restic's key files cheap to open. Each call of restic otherwise spends half a second in scrypt.

https://restic.readthedocs.io/en/stable/100_references.html#keys-encryption-and-mac
"""

import hashlib
import json
import subprocess
from base64 import b64decode, b64encode


def cheapen_key(content, password):
    """Returns a key file with the same master key and password, and the lowest costs of scrypt. Returns
    `content` itself if it has another password."""
    key = json.loads(content)
    data = b64decode(key["data"])
    nonce, encrypted, mac = data[:16], data[16:-16], data[-16:]
    secret = derive(key, password)
    if poly1305_aes(secret, nonce, encrypted) != mac:
        return content

    master_key = aes_ctr(secret[:32], nonce, encrypted)
    key |= {"N": 2, "r": 1, "p": 1}
    secret = derive(key, password)
    encrypted = aes_ctr(secret[:32], nonce, master_key)
    key["data"] = b64encode(nonce + encrypted + poly1305_aes(secret, nonce, encrypted)).decode()
    return json.dumps(key).encode()


def derive(key, password):
    costs = {"n": key["N"], "r": key["r"], "p": key["p"], "maxmem": 2**28}
    return hashlib.scrypt(password.encode(), salt=b64decode(key["salt"]), **costs)


def aes_ctr(key, nonce, data):
    command = ["openssl", "enc", f"-aes-{8 * len(key)}-ctr", "-K", key.hex(), "-iv", nonce.hex()]
    return subprocess.run(command, input=data, capture_output=True, check=True, timeout=60).stdout


def poly1305_aes(secret, nonce, data):
    factor = int.from_bytes(secret[48:], "little") & 0x0FFFFFFC0FFFFFFC0FFFFFFC0FFFFFFF
    total = 0
    for start in range(0, len(data), 16):
        total = (total + int.from_bytes(data[start : start + 16] + b"\1", "little")) * factor % (2**130 - 5)
    total += int.from_bytes(aes_ctr(secret[32:48], nonce, bytes(16)), "little")
    return (total % 2**128).to_bytes(16, "little")
