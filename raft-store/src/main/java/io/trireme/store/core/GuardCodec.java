package io.trireme.store.core;

import io.trireme.store.KeyRange;
import io.trireme.store.auth.Caller;

import java.util.OptionalLong;

/** Commands that say who wants them, as bytes. */
final class GuardCodec {
    private GuardCodec() {}

    /** An upper bound of what one takes in an entry. */
    static long sizeBytes(Command.Guarded guarded) {
        long name =
                guarded.caller() instanceof Caller.Named(var text, _)
                        ? AuthCodec.textBytes(text)
                        : 0;
        return 32 + name + EntryCodec.sizeBytes(guarded.command());
    }

    static void write(ByteWriter out, Command.Guarded guarded) {
        switch (guarded.caller()) {
            case Caller.Operator _ -> out.writeByte(1);
            case Caller.Nobody _ -> out.writeByte(2);
            case Caller.Named(var name, var since) when since.isEmpty() ->
                    AuthCodec.writeText(out.writeByte(3), name);
            case Caller.Named(var name, var since) ->
                    AuthCodec.writeText(out.writeByte(4).writeLong(since.getAsLong()), name);
        }
        EntryCodec.writeCommand(out, guarded.command());
    }

    static Command.Guarded read(ByteReader in) {
        return new Command.Guarded(readCaller(in), in.readNested(EntryCodec::readCommand));
    }

    /** As it was when the deletions that show what they delete were listed beside the command. */
    static Command.Guarded readListing(ByteReader in) {
        Caller caller = readCaller(in);
        EntryCodec.readList(in, from -> new KeyRange(from.readBytes(), from.readBytes()));
        return new Command.Guarded(caller, in.readNested(EntryCodec::readCommand));
    }

    private static Caller readCaller(ByteReader in) {
        int tag = in.readByte();
        return switch (tag) {
            case 1 -> new Caller.Operator();
            case 2 -> new Caller.Nobody();
            case 3 -> new Caller.Named(AuthCodec.readText(in), OptionalLong.empty());
            case 4 -> {
                long since = in.readLong();
                yield new Caller.Named(AuthCodec.readText(in), OptionalLong.of(since));
            }
            default -> throw EntryCodec.unknown("caller", tag);
        };
    }
}
