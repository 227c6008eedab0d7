# Answers "<node> <start>" on port 8080 or the given one; the second word differs from one start to the next. It starts within
# milliseconds and does nothing by itself, so that what is measured is the cluster.
# The numbers are those of Linux: to load the module that names them takes longer than all the rest.
my ($INET, $STREAM, $SOL_SOCKET, $REUSEADDR) = (2, 1, 1, 2);
my $port = shift // 8080;
open(my $name, '<', '/proc/sys/kernel/hostname') or die "hostname: $!";
chomp(my $node = <$name>);
$SIG{PIPE} = 'IGNORE';
socket(my $server, $INET, $STREAM, 0) or die "socket: $!";
setsockopt($server, $SOL_SOCKET, $REUSEADDR, 1) && bind($server, pack('S n x12', $INET, $port)) && listen($server, 4096)
    or die "port $port: $!";
while (accept(my $client, $server)) {
    syswrite($client, "$node $$-$^T\n");
}
die "accept: $!";
