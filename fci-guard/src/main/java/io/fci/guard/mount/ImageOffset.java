package io.fci.guard.mount;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;

/// The `offset` option of a disk image, which mount(8) accepts in many spellings (`parse_size` in util-linux).
final class ImageOffset {
    private static final String UNITS = "kmgtpezy";
    private static final Pattern SIZE = Pattern.compile("\"?\\s*\\+?"
            + "(?:0x(?<hex>[0-9a-f]++)|(?<octal>0[0-7]*+)|(?<decimal>[1-9][0-9]*+))"
            + "(?:(?:\\.(?<zeros>0*+)(?<fraction>[0-9]*))?(?<unit>[" + UNITS + "])(?<suffix>ib|b)?)?\"?");

    private ImageOffset() {}

    /// The number of bytes in decimal. A value that is no size is returned as written; mount refuses it.
    static String of(MountOptions options) {
        var written = options.value("offset").orElse("0");
        var size = SIZE.matcher(written.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return written;
        }
        BigInteger whole;
        if (size.group("hex") != null) {
            whole = new BigInteger(size.group("hex"), 16);
        } else if (size.group("octal") != null) {
            whole = new BigInteger(size.group("octal"), 8);
        } else {
            whole = new BigInteger(size.group("decimal"));
        }
        if (size.group("unit") == null) {
            return whole.toString();
        }
        var unit = BigInteger.valueOf("b".equals(size.group("suffix")) ? 1_000 : 1_024)
                .pow(UNITS.indexOf(size.group("unit")) + 1);
        var digits = size.group("fraction");
        return whole.multiply(unit).add(digits == null || digits.isEmpty()
                ? BigInteger.ZERO
                : fraction(size.group("zeros").length(), digits, unit)).toString();
    }

    /// util-linux rounds the reciprocal of each digit's value down, and reads .10 as ten tenths. So 0.75M is over 1M.
    private static BigInteger fraction(int zeros, String digits, BigInteger unit) {
        int position = zeros + (digits.matches("10+") ? 0 : 1);
        var bytes = BigInteger.ZERO;
        for (int i = 0; i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            if (digit > 0) {
                bytes = bytes.add(unit.divide(BigInteger.TEN.pow(position + i).divide(BigInteger.valueOf(digit))));
            }
        }
        return bytes;
    }
}
