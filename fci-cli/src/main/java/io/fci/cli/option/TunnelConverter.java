package io.fci.cli.option;

import io.fci.v1.Ipv6TunnelAddress;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads `isatap:2001:db8:77::/64` and `6to4`. What they may be the server says.
final class TunnelConverter implements ITypeConverter<Ipv6TunnelAddress> {
    @Override
    public Ipv6TunnelAddress convert(String text) {
        var parts = text.split(":", 2);
        if (parts[0].isEmpty()) {
            throw new TypeConversionException("'" + text + "' does not begin with a protocol, like isatap: or 6to4");
        }
        return Ipv6TunnelAddress.newBuilder().setProtocol(parts[0]).setPrefix(parts.length == 2 ? parts[1] : "")
                .build();
    }
}
