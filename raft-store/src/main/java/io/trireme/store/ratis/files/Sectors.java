package io.trireme.store.ratis.files;

/** The trace that a power cut leaves in an appended record: a sector that still holds zeros. */
public final class Sectors {
    /** The smallest unit that a disk writes atomically. */
    private static final int BYTES = 512;

    private Sectors() {}

    /**
     * Whether a sector that overlaps a range is zero from the range's start to the sector's end.
     */
    public static boolean anyUnwritten(byte[] file, int from, long to) {
        int start = from;
        while (start < Math.min(to, file.length)) {
            int end = Math.min(file.length, (start / BYTES + 1) * BYTES);
            while (start < end && file[start] == 0) {
                start++;
            }
            if (start == end) {
                return true;
            }
            start = end;
        }
        return false;
    }
}
