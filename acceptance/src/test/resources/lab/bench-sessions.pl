# Answers like bench-service.pl, but keeps each connection, and repeats the answer whenever the client sends something.
my ($INET, $STREAM, $SOL_SOCKET, $REUSEADDR) = (2, 1, 1, 2);
open(my $name, '<', '/proc/sys/kernel/hostname') or die "hostname: $!";
chomp(my $node = <$name>);
my $answer = "$node $$-$^T\n";
$SIG{PIPE} = 'IGNORE';
socket(my $server, $INET, $STREAM, 0) or die "socket: $!";
setsockopt($server, $SOL_SOCKET, $REUSEADDR, 1) && bind($server, pack('S n x12', $INET, 8080)) && listen($server, 4096)
    or die "port 8080: $!";
my ($watched, %clients) = ('');
vec($watched, fileno($server), 1) = 1;
while (1) {
    select(my $ready = $watched, undef, undef, undef) > 0 or next;
    for my $number (grep { vec($ready, $_, 1) } keys %clients) {
        if (sysread($clients{$number}, my $bytes, 64)) {
            syswrite($clients{$number}, $answer);
        } else {
            vec($watched, $number, 1) = 0;
            close(delete $clients{$number});
        }
    }
    if (vec($ready, fileno($server), 1) && accept(my $client, $server)) {
        syswrite($client, $answer);
        vec($watched, fileno($client), 1) = 1;
        $clients{fileno($client)} = $client;
    }
}
