package io.trireme.node.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Queries of nftables over netlink, whose cost does not depend on the size of the ruleset. With a
 * subscription to its events, the kernel would allocate a message for every element of every
 * transaction.
 */
final class NftQueries implements AutoCloseable {
    private static final int NETLINK_NETFILTER = 12;
    private static final int NLMSG_ERROR = 2;
    private static final int NLM_F_REQUEST = 1;
    private static final int NFT_MSG_GETCHAIN = 0xa04;
    private static final int NFT_MSG_GETGEN = 0xa10;
    private static final int NFTA_GEN_ID = 1;
    private static final int NFTA_CHAIN_TABLE = 1;
    private static final int NFTA_CHAIN_NAME = 3;
    private static final int NFTA_CHAIN_USE = 6;
    private static final int NFGENMSG_BYTES = 4;
    private static final Map<String, Integer> FAMILIES =
            Map.of("inet", 1, "ip", 2, "bridge", 7, "ip6", 10);

    private final NativeSocket socket;

    private NftQueries(NativeSocket socket) {
        this.socket = socket;
    }

    static NftQueries open(SocketNamespace namespace) throws IOException {
        return new NftQueries(NativeSocket.openNetlink(namespace, NETLINK_NETFILTER));
    }

    /** A number that every committed transaction changes. */
    int generation() throws IOException {
        return query(request(NFT_MSG_GETGEN, 0), NFTA_GEN_ID);
    }

    /**
     * Whether a chain exists, and has rules or is the target of one.
     *
     * @param table family and name
     */
    boolean isChainInUse(String table, String chain) throws IOException {
        String[] words = table.split(" ", 2);
        ByteBuffer request = request(NFT_MSG_GETCHAIN, FAMILIES.get(words[0]));
        putString(request, NFTA_CHAIN_TABLE, words[1]);
        putString(request, NFTA_CHAIN_NAME, chain);
        return query(request, NFTA_CHAIN_USE) > 0;
    }

    private static ByteBuffer request(int type, int family) {
        return NativeSocket.struct(NetlinkMessage.BYTES_MAX)
                .putShort(4, (short) type)
                .putShort(6, (short) NLM_F_REQUEST)
                .put(NetlinkMessage.HEADER_BYTES, (byte) family)
                .position(NetlinkMessage.HEADER_BYTES + NFGENMSG_BYTES);
    }

    private static void putString(ByteBuffer request, int type, String text) {
        byte[] value = (text + "\0").getBytes(UTF_8);
        request.putShort((short) (4 + value.length)).putShort((short) type).put(value);
        request.position(NetlinkMessage.align(request.position()));
    }

    /** Returns an attribute of the response, or 0 if the kernel has no such object. */
    private int query(ByteBuffer request, int attribute) throws IOException {
        byte[] message = new byte[request.position()];
        request.putInt(0, message.length).get(0, message);
        socket.send(message);
        // The kernel has handled the request when send returns.
        return NetlinkMessage.receive(socket)
                .filter(response -> response.type() != NLMSG_ERROR)
                .flatMap(response -> response.findAttribute(NFGENMSG_BYTES, attribute))
                .map(ByteBuffer::getInt)
                .orElse(0);
    }

    @Override
    public void close() {
        socket.close();
    }
}
