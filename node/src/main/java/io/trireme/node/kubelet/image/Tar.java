package io.trireme.node.kubelet.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The little of the tar format (POSIX.1-2001) that image archives need. */
final class Tar {
    private static final int BLOCK = 512;
    private static final int NAME_BYTES = 100;
    private static final int MODE = 100;
    private static final int SIZE = 124;
    private static final int SIZE_BYTES = 12;
    private static final int CHECKSUM = 148;
    private static final int CHECKSUM_BYTES = 8;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;
    private static final int PREFIX = 345;
    private static final long OCTAL_SIZE_MAX = (1L << 33) - 1;
    private static final Pattern PAX_SIZE = Pattern.compile("(?m)^\\d+ size=(\\d{1,18})$");

    private Tar() {}

    static void write(OutputStream out, String name, byte[] content) throws IOException {
        write(out, name, content.length, body -> body.write(content));
    }

    static void write(OutputStream out, String name, long size, Ctr.PipeWork<OutputStream> content)
            throws IOException {
        var header = ByteBuffer.allocate(BLOCK);
        header.put(0, name.getBytes(ISO_8859_1)).put(MODE, octal(0b100_100_100, 7));
        if (size <= OCTAL_SIZE_MAX) {
            header.put(SIZE, octal(size, SIZE_BYTES - 1));
        } else {
            header.put(SIZE, (byte) 0x80).putLong(SIZE + SIZE_BYTES - Long.BYTES, size);
        }
        header.put(TYPE, (byte) '0').put(MAGIC, "ustar  ".getBytes(ISO_8859_1));
        out.write(header.put(CHECKSUM, octal(checksum(header.array()), 7)).array());
        content.run(out);
        out.write(new byte[padding(size)]);
    }

    static void writeEnd(OutputStream out) throws IOException {
        out.write(new byte[2 * BLOCK]);
    }

    /**
     * Reads an archive up to its end marker, and returns the wanted files of its top directory.
     *
     * @throws EOFException if the archive is cut short
     */
    static Map<String, byte[]> read(InputStream in, Set<String> wanted, int bytesMax)
            throws IOException {
        var files = new TreeMap<String, byte[]>();
        long extendedSize = -1;
        for (byte[] header = readFully(in, BLOCK);
                !Arrays.equals(header, new byte[BLOCK]);
                header = readFully(in, BLOCK)) {
            if (number(header, CHECKSUM, CHECKSUM_BYTES) != checksum(header)) {
                throw malformed();
            }
            long size = extendedSize >= 0 ? extendedSize : number(header, SIZE, SIZE_BYTES);
            extendedSize = -1;
            String name = field(header, 0, NAME_BYTES).replaceFirst("^\\./", "");
            boolean isExtension = header[TYPE] == 'x';
            if (!isExtension && !(wanted.contains(name) && header[PREFIX] == 0)) {
                in.skipNBytes(size);
            } else if (size > bytesMax) {
                throw new IOException(name + " has more than " + bytesMax + " bytes");
            } else if (isExtension) {
                var found = PAX_SIZE.matcher(new String(readFully(in, (int) size), ISO_8859_1));
                extendedSize = found.find() ? Long.parseLong(found.group(1)) : -1;
            } else {
                files.put(name, readFully(in, (int) size));
            }
            in.skipNBytes(padding(size));
        }
        return files;
    }

    private static byte[] readFully(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    /** Octal, or GNU's binary form for large values. */
    private static long number(byte[] header, int offset, int length) throws IOException {
        if (header[offset] == (byte) 0x80) {
            return ByteBuffer.wrap(header).getLong(offset + length - Long.BYTES) & Long.MAX_VALUE;
        }
        String digits = field(header, offset, length).strip();
        if (!digits.matches("[0-7]*")) {
            throw malformed();
        }
        return Long.parseLong("0" + digits, 8);
    }

    private static IOException malformed() {
        return new IOException("it is not a tar archive, plain or compressed with gzip");
    }

    private static String field(byte[] header, int offset, int length) {
        return new String(header, offset, length, ISO_8859_1).split("\0", 2)[0];
    }

    private static long checksum(byte[] header) {
        long sum = 0;
        for (int i = 0; i < BLOCK; i++) {
            sum += i >= CHECKSUM && i < CHECKSUM + CHECKSUM_BYTES ? ' ' : header[i] & 0xff;
        }
        return sum;
    }

    private static byte[] octal(long value, int digits) {
        String text = Long.toOctalString(value);
        return ("0".repeat(digits - text.length()) + text).getBytes(ISO_8859_1);
    }

    private static int padding(long size) {
        return (int) (-size & (BLOCK - 1));
    }
}
