package io.fci.copy.postgresql;

/// Arithmetic on WAL positions, which count the headers of pages too.
record WalPages(long pageBytes, long segmentBytes) {
    private static final int HEADER_BYTES = 24;
    private static final int SEGMENT_HEADER_BYTES = 40;
    private static final int SWITCH_BYTES = 24;
    private static final int ALIGNMENT = 8;

    private int headerBytes(long page) {
        return page % segmentBytes == 0 ? SEGMENT_HEADER_BYTES : HEADER_BYTES;
    }

    /// @param start of a record
    long endOfPreviousRecord(long start) {
        long page = start - start % pageBytes;
        return start == page + headerBytes(page) ? page : start;
    }

    /// The record of `pg_switch_wal` takes the rest of its segment.
    long endOfSwitch(long start) {
        return Math.ceilDiv(endOfRecord(start, SWITCH_BYTES), segmentBytes) * segmentBytes;
    }

    long endOfRecord(long start, long recordBytes) {
        long end = start + Math.ceilDiv(recordBytes, ALIGNMENT) * ALIGNMENT;
        for (long page = start - start % pageBytes + pageBytes; page < end; page += pageBytes) {
            end += headerBytes(page);
        }
        return end;
    }
}
