# Replies to the UDP probes with which the first manager tests this host's ports (newcomers.py).
# Usage: answer-port-checks.pl WORD PORT...
# A reply is "!" and the node's name, which is in the environment variable NODE.
# A raw socket receives every packet that passes the host's firewall, even if the engine or the kernel has bound the port.
# The program exits one minute after it has replied on every port, or after six hours. It then disables its systemd unit, so
# that it does not start at the next boot.
use strict;

# Linux's socket constants. The Socket module defines them too, but loading it takes longer than running the rest of this
# script.
my ($AF_INET, $SOCK_RAW, $IPPROTO_UDP, $SOL_SOCKET, $SO_ATTACH_FILTER) = (2, 3, 17, 1, 26);
my ($word, @ports) = @ARGV;
my $reply = "!$ENV{NODE}";
my %waiting = map { $_ => 1 } @ports;
$SIG{ALRM} = sub {
  unlink "/etc/systemd/system/multi-user.target.wants/digitalocean-swarm-ports.service";
  exit;
};
socket my $socket, $AF_INET, $SOCK_RAW, $IPPROTO_UDP or die "no raw socket: $!";
# This BPF filter accepts only datagrams with the length of a probe. Without it, the socket would receive all overlay traffic
# between containers.
my $filter = pack "(SCCL)*",
  0xb1, 0, 0, 0,                   # ldxb 4*([0]&0xf): the length of the IP header
  0x48, 0, 0, 4,                   # ldh [x + 4]: the length of the datagram
  0x15, 0, 1, 8 + length "$word?", # jeq
  0x06, 0, 0, 2048,                # ret: pass
  0x06, 0, 0, 0;                   # ret: drop
setsockopt $socket, $SOL_SOCKET, $SO_ATTACH_FILTER, pack("S x![P] P", length($filter) / 8, $filter) or die "no filter: $!";
alarm 21600;
while (defined(my $from = recv $socket, my $packet, 2048, 0)) {
  my $datagram = substr $packet, 4 * (ord($packet) & 15);
  my ($source, $port) = unpack "nn", $datagram;
  next unless substr($datagram, 8) eq "$word?" && grep { $_ == $port } @ports;
  send $socket, pack("nnnn", $port, $source, 8 + length $reply, 0) . $reply, 0, $from;
  alarm 60 if delete $waiting{$port} && !%waiting;
}
