# Answers "<node> <start>" on port 8080; the second word differs from one start to the next. It starts within milliseconds and does
# nothing by itself, so that what is measured is the cluster.
use Socket;
open(my $name, '<', '/proc/sys/kernel/hostname') or die "hostname: $!";
chomp(my $node = <$name>);
$SIG{PIPE} = 'IGNORE';
socket(my $server, PF_INET, SOCK_STREAM, 0) or die "socket: $!";
setsockopt($server, SOL_SOCKET, SO_REUSEADDR, 1) && bind($server, sockaddr_in(8080, INADDR_ANY)) && listen($server, SOMAXCONN)
    or die "port 8080: $!";
while (accept(my $client, $server)) {
    syswrite($client, "$node $$-$^T\n");
}
die "accept: $!";
