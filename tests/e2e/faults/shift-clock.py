"""Lets one running process read another wall clock, as a host whose clock is wrong would give it.

python3 - PID SECONDS: so many seconds ahead; 0 puts it right again. Containers have the clock of their kernel, and
Go asks no library for the time, but the vDSO, a piece of the kernel's code in every process: that is replaced, in
this process alone, by the system call with the seconds added to it. For x86-64.
"""

import re
import struct
import sys

PT_LOAD, PT_DYNAMIC, DT_STRTAB, DT_SYMTAB = 1, 2, 5, 6


def offset_of(symbol: bytes, elf: bytes) -> int:
    """Returns the offset of a function in a shared object."""
    (headers,) = struct.unpack_from("<Q", elf, 32)
    size, count = struct.unpack_from("<HH", elf, 54)
    parts = [struct.unpack_from("<IIQQQQ", elf, headers + i * size) for i in range(count)]
    base = next(address - offset for kind, _, offset, address, _, _ in parts if kind == PT_LOAD)
    start, length = next((offset, length) for kind, _, offset, _, _, length in parts if kind == PT_DYNAMIC)
    tags = dict(struct.unpack_from("<QQ", elf, start + i) for i in range(0, length, 16))
    symbols, names = tags[DT_SYMTAB] - base, tags[DT_STRTAB] - base
    while True:
        name, _, _, value, _ = struct.unpack_from("<IHHQQ", elf, symbols)
        if elf[names + name :].startswith(symbol + b"\0"):
            return int(value - base)
        symbols += 24


def main(pid: str, seconds: str) -> None:
    with open(f"/proc/{pid}/maps", encoding="utf-8") as maps:
        found = re.search(r"^(\w+)-(\w+) .*\[vdso\]$", maps.read(), re.MULTILINE)
    assert found, "the process has no vDSO"
    start, end = (int(address, 16) for address in found.groups())
    code = bytes.fromhex(
        "b8e4000000"  # mov eax, 228 (clock_gettime)
        "0f05"  # syscall
        "85ff"  # test edi, edi: is it CLOCK_REALTIME?
        "7507"  # jne to the end
        "488106"  # add qword [rsi], SECONDS
    )
    with open(f"/proc/{pid}/mem", "r+b", buffering=0) as memory:
        memory.seek(start)
        offset = offset_of(b"__vdso_clock_gettime", memory.read(end - start))
        memory.seek(start + offset)
        memory.write(code + struct.pack("<i", int(seconds)) + b"\xc3")


main(*sys.argv[1:])
