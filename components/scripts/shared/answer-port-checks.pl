# Tells the first manager which UDP ports of this host it reaches (newcomers.py): answer-port-checks.pl WORD PORT...
# A raw socket receives every packet that passes the host's own firewall, whether the engine, the kernel or nobody has the port.
# The program ends a minute after it has answered on each port, or after six hours. Then it disables its unit, so that no boot
# starts it again.
use strict;

# Linux's numbers. The module Socket has them too, but takes longer to load than all the rest takes to run.
my ($AF_INET, $SOCK_RAW, $IPPROTO_UDP, $SOL_SOCKET, $SO_ATTACH_FILTER) = (2, 3, 17, 1, 26);
my ($word, @ports) = @ARGV;
my %waiting = map { $_ => 1 } @ports;
$SIG{ALRM} = sub {
  unlink "/etc/systemd/system/multi-user.target.wants/digitalocean-swarm-ports.service";
  exit;
};
socket my $socket, $AF_INET, $SOCK_RAW, $IPPROTO_UDP or die "no raw socket: $!";
# The kernel passes on only datagrams as long as the question. Otherwise all traffic between containers would come here.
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
  send $socket, pack("nnnn", $port, $source, 9, 0) . "!", 0, $from;
  alarm 60 if delete $waiting{$port} && !%waiting;
}
