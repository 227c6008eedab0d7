# Greets each client on the given ports with one byte, and keeps its connection open for ever. Like bench-service.pl, it
# loads no module, so that its start adds almost nothing to a failover.
my ($INET, $STREAM, $SOL_SOCKET, $REUSEADDR) = (2, 1, 1, 2);
# Below the usual limit of 1,024 descriptors.
my $PER_PROCESS = 1000;
my ($watched, @servers, @clients) = ('');
$SIG{PIPE} = 'IGNORE';
for my $port (@ARGV) {
    socket(my $server, $INET, $STREAM, 0) or die "socket: $!";
    setsockopt($server, $SOL_SOCKET, $REUSEADDR, 1) && bind($server, pack('S n x12', $INET, $port))
        && listen($server, 4096) or die "port $port: $!";
    vec($watched, fileno($server), 1) = 1;
    push @servers, $server;
}
while (1) {
    select(my $ready = $watched, undef, undef, undef) > 0 or next;
    for my $server (grep { vec($ready, fileno($_), 1) } @servers) {
        accept(my $client, $server) or die "accept: $!";
        syswrite($client, '.');
        next if push(@clients, $client) < $PER_PROCESS;
        # A child keeps this batch open.
        my $child = fork() // die "fork: $!";
        sleep while !$child;
        @clients = ();
    }
}
