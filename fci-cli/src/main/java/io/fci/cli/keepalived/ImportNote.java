package io.fci.cli.keepalived;

import java.util.Locale;

/// What became of one directive. Arguments are left out, because they may be secrets.
///
/// @param nested the directive only shares the result of the block that it stands in
public record ImportNote(String file, int line, String directive, Result result, String reason, boolean nested) {
    public enum Result {
        /// The groups do the same.
        MAPPED,
        /// The groups do it with a difference, or under an assumption, that the operator should review.
        CHANGED,
        /// A setting of VRRP or of the keepalived daemon itself.
        UNNEEDED,
        /// It has no effect in keepalived either.
        IGNORED,
        /// keepalived does something that the groups do not.
        LOST;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public String place() {
        return file + ":" + line;
    }

    @Override
    public String toString() {
        return place() + ": " + result.word() + ": " + directive + ": " + reason;
    }
}
