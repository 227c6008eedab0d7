# Relays port 8080 to a server that is already running, so that a gRPC service starts within milliseconds.
# Usage: bench-relay.pl HOST PORT UDP_PORT CLOCK_GETTIME
# UDP_PORT receives the monotonic time, in nanoseconds, at which port 8080 began to accept connections; a file could block the relay.
# CLOCK_GETTIME is the number of that system call.
# The constants are those of Linux, because loading the modules that name them takes longer than all the rest.
my ($INET, $STREAM, $DGRAM, $SOL_SOCKET, $REUSEADDR, $TCP, $NODELAY, $MONOTONIC) = (2, 1, 2, 1, 2, 6, 1, 1);
my ($host, $port, $udp_port, $clock_gettime) = @ARGV;
sub address { pack('S n C4 x8', $INET, $_[0], split(/\./, $host)) }
$SIG{PIPE} = 'IGNORE';
socket(my $listener, $INET, $STREAM, 0) or die "socket: $!";
setsockopt($listener, $SOL_SOCKET, $REUSEADDR, 1) && bind($listener, pack('S n x12', $INET, 8080)) or die "port 8080: $!";
my $time = "\0" x 16;
syscall($clock_gettime + 0, $MONOTONIC, $time) == 0 or die "clock_gettime: $!";
listen($listener, 128) or die "listen: $!";
socket(my $report, $INET, $DGRAM, 0) or die "socket: $!";
send($report, sprintf('%d%09d', unpack('q q', $time)), 0, address($udp_port)) or die "$host:$udp_port: $!";

# Both sockets of each relayed connection, by the descriptor of the first.
my %pairs;
while (1) {
    my $ready = '';
    vec($ready, $_, 1) = 1 for fileno($listener), keys %pairs;
    select($ready, undef, undef, undef) > 0 or next;
    for my $descriptor (grep { vec($ready, $_, 1) } keys %pairs) {
        my ($from, $to) = @{$pairs{$descriptor} or next};
        my $length = sysread($from, my $bytes, 65536);
        delete @pairs{$descriptor, fileno($to)} unless $length && syswrite($to, $bytes);
    }
    if (vec($ready, fileno($listener), 1) && accept(my $client, $listener)) {
        socket(my $server, $INET, $STREAM, 0) or die "socket: $!";
        connect($server, address($port)) or die "$host:$port: $!";
        setsockopt($_, $TCP, $NODELAY, 1) or die "TCP_NODELAY: $!" for $client, $server;
        @pairs{fileno($client), fileno($server)} = ([$client, $server], [$server, $client]);
    }
}
