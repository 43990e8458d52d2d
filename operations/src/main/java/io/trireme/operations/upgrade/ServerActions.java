package io.trireme.operations.upgrade;

import io.trireme.config.ServerConfig;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.wait.Wait;
import io.trireme.operations.Action;
import io.trireme.operations.Attempt;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.check.ClusterCheck;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;
import io.trireme.store.VersionOutcome;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The upgrade's actions that run in a server. */
final class ServerActions {
    private static final Duration LEAD_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);

    private final ServerConfig config;
    private final Store store;
    private final ScheduledBackups backups;

    /** The last operation for which this server gave up the leadership. For the tasks' thread. */
    private String transferredFor = "";

    ServerActions(ServerConfig config, Store store, ScheduledBackups backups) {
        this.config = config;
        this.store = store;
        this.backups = backups;
    }

    Map<String, Action> byName() {
        return Map.of(
                UpgradeTasks.BACKUP, this::backUp,
                UpgradeTasks.LEAD, this::lead,
                UpgradeTasks.CHECK, this::check,
                UpgradeTasks.RAISE, _ -> raise());
    }

    private void backUp(Attempt attempt) throws IOException, InterruptedException {
        Path file;
        try {
            file = backups.takeNow();
        } catch (IOException e) {
            throw new TaskFailedException(
                    e instanceof FileSystemException ? e.toString() : e.getMessage(), e);
        }
        attempt.report("the backup is " + file);
    }

    /** The new leader claims this task again, and its reports are the commits that prove it. */
    private void lead(Attempt attempt) throws IOException, InterruptedException {
        String server = attempt.machine();
        if (server.equals(config.name())) {
            attempt.report(server + " has committed as the Raft leader");
            if (store.status().role() != StoreStatus.Role.LEADER) {
                throw new IOException(server + " is no longer the Raft leader");
            }
            return;
        }
        var failure =
                new TaskFailedException(server + " did not commit a write as the Raft leader");
        if (transferredFor.equals(attempt.claim().operation())) {
            throw failure;
        }
        if (!(store.moveLeadership(server) instanceof LeadershipOutcome.Moved)) {
            throw new IOException(server + " has not taken the leadership");
        }
        transferredFor = attempt.claim().operation();
        if (!Wait.upTo(LEAD_TIMEOUT).every(POLL).reaches(() -> !isClaimValid(attempt))) {
            throw failure;
        }
    }

    private static boolean isClaimValid(Attempt attempt) throws IOException, InterruptedException {
        try {
            attempt.report("");
            return true;
        } catch (TaskFailedException _) {
            return false;
        }
    }

    /** A node that has just restarted its agent gets a second try. */
    private void check(Attempt attempt) throws IOException, InterruptedException {
        String node = attempt.machine();

        Optional<String> failure = findCheckFailure(node);
        if (failure.isPresent()) {
            attempt.report(failure.get() + "; trying again");
            failure = findCheckFailure(node);
        }
        if (failure.isPresent()) {
            throw new TaskFailedException(failure.get());
        }
    }

    private Optional<String> findCheckFailure(String node)
            throws IOException, InterruptedException {
        var admin = Endpoint.asAdmin(config.ownApi(), config.pkiDir());
        // A firewall between pods and servers is no reason to roll an agent back.
        return new ClusterCheck(CHECK_TIMEOUT, new SecureRandom(), _ -> {})
                .asAdmin(admin, List.of(), List.of(node)).nodes().stream()
                        .flatMap(report -> report.failures().stream())
                        .map(one ->
                                "%s failed: %s; likely cause: %s"
                                        .formatted(one.check().id(), one.observed(), one.cause()))
                        .findFirst();
    }

    private void raise() throws IOException {
        if (store.raiseClusterVersion() instanceof VersionOutcome.Rejected(var reason)) {
            throw new IOException(reason);
        }
    }
}
