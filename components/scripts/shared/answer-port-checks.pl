# Tells the first manager which UDP ports of this host it reaches (newcomers.py): answer-port-checks.pl WORD PORT...
# A raw socket receives every packet that passes the host's own firewall, whether the engine, the kernel or nobody has the port.
# The program ends a minute after it has answered on each port, or after six hours. Then it disables its unit, so that no boot
# starts it again.
use strict;
use warnings;
use Socket;

my ($word, @ports) = @ARGV;
my %waiting = map { $_ => 1 } @ports;
$SIG{ALRM} = sub {
  unlink "/etc/systemd/system/multi-user.target.wants/digitalocean-swarm-ports.service";
  exit;
};
socket my $socket, PF_INET, SOCK_RAW, getprotobyname("udp") // 17 or die "no raw socket: $!";
alarm 21600;
while (defined(my $from = recv $socket, my $packet, 2048, 0)) {
  my $datagram = substr $packet, 4 * (ord($packet) & 15);
  my ($source, $port) = unpack "nn", $datagram;
  next unless substr($datagram, 8) eq "$word?" && grep { $_ == $port } @ports;
  send $socket, pack("nnnn", $port, $source, 9, 0) . "!", 0, $from;
  alarm 60 if delete $waiting{$port} && !%waiting;
}
