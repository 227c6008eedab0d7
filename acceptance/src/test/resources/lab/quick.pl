# Listens 5 ms after its start, and tells whoever calls which process it is.
# The numbers are those of Linux: to load the module that names them takes longer than all the rest.
my ($INET, $STREAM, $SOL_SOCKET, $REUSEADDR) = (2, 1, 1, 2);
select(undef, undef, undef, 0.005);
socket(my $listening, $INET, $STREAM, 0) or die "socket: $!";
setsockopt($listening, $SOL_SOCKET, $REUSEADDR, 1) or die "setsockopt: $!";
bind($listening, pack('S n x12', $INET, 8080)) or die "bind: $!";
listen($listening, 64) or die "listen: $!";
while (accept(my $caller, $listening)) {
    syswrite($caller, "$$\n");
}
