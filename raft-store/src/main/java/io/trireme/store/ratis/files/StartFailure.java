package io.trireme.store.ratis.files;

import com.google.common.base.Throwables;

import io.trireme.store.ratis.config.StoreConfig;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Turns what stops a member, at its start or later, into one sentence for the operator. */
public final class StartFailure {
    private StartFailure() {}

    /** Ratis listens only when it has read its log and may have written; this tells before. */
    public static void requireFree(StoreConfig config) {
        InetSocketAddress address = config.peers().get(config.self());
        try (var socket = new ServerSocket()) {
            socket.bind(
                    new InetSocketAddress(
                            InetAddress.getByName(address.getHostString()), address.getPort()));
        } catch (IOException e) {
            throw cannotListen(config, e);
        }
    }

    public static MemberStartException cannotListen(StoreConfig config, IOException cause) {
        InetSocketAddress address = config.peers().get(config.self());
        return new MemberStartException(
                "member %s cannot listen on %s:%d: %s"
                        .formatted(
                                config.self(),
                                address.getHostString(),
                                address.getPort(),
                                cause.getMessage()),
                cause);
    }

    public static RuntimeException explain(
            StoreConfig config, DataFolder folder, Exception failure) {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            return new MemberStartException("the start was interrupted", failure);
        }
        if (failure instanceof DataFolderException || failure instanceof MemberStartException) {
            return (RuntimeException) failure;
        }
        return new DataFolderException(
                "the raft log in %s cannot be read, or is damaged: %s"
                        .formatted(folder, Throwables.getRootCause(failure)),
                failure);
    }

    /** Of a member that served, or waited to. */
    public static String sentence(Throwable fault) {
        return switch (fault) {
            case MemberDiffersException e -> e.getMessage();
            case MemberRemovedException e -> e.getMessage();
            case MemberRefusedException e -> e.getMessage();
            case DataFolderException e -> e.getMessage();
            case StoreMissingException e -> e.getMessage();
            case DiskFullException e -> e.getMessage();
            default -> "fatal store error: " + fault;
        };
    }
}
