package io.fci.core.state;

/// The versions of the libraries with which a PostgreSQL server sorts text. An index is valid only under the versions
/// that built it. An empty version is unknown, or belongs to a library that no database uses.
public record CollationVersions(String libc, String icu) {
    public static final CollationVersions NONE = new CollationVersions("", "");

    /// Its own versions, where both sides have one and they are not equal.
    public CollationVersions differingFrom(CollationVersions other) {
        return new CollationVersions(differing(libc, other.libc), differing(icu, other.icu));
    }

    public boolean differFrom(CollationVersions other) {
        return !differingFrom(other).equals(NONE);
    }

    private static String differing(String own, String other) {
        return other.isEmpty() || own.equals(other) ? "" : own;
    }

    /// Such as "glibc 2.36".
    public String names() {
        return (libc.isEmpty() ? "" : "glibc " + libc) + (libc.isEmpty() || icu.isEmpty() ? "" : " and ")
                + (icu.isEmpty() ? "" : "ICU " + icu);
    }
}
