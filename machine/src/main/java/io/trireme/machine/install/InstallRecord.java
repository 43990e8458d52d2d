package io.trireme.machine.install;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The command that set a machine up. It is the first file to be written and the last to be deleted,
 * so Trireme's state on a machine without it is somebody's manual installation.
 *
 * @param command {@code init} or {@code join}
 * @param options from {@link MachineSpec#options}
 * @param caHash of the joined cluster; empty for {@code init}
 */
record InstallRecord(String command, String options, String caHash) {
    /** The stored form of {@code --worker}. */
    static final String WORKER = " --agent-only";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * Whether this is the first run on the machine.
     *
     * @throws RejectedException if the machine holds another installation
     */
    boolean isNew(MachineFiles files) throws IOException {
        if (!Files.exists(files.installRecord())) {
            for (Path path : files.state()) {
                if (MachineFiles.hasContent(path)) {
                    throw new RejectedException(
                            path
                                    + " exists, but neither `trireme init` nor `trireme join` created it; move it away first");
                }
            }
            return true;
        }
        InstallRecord found = read(files.installRecord());
        if (command.equals(found.command) && !caHash.equals(found.caHash)) {
            throw new RejectedException(
                    "this machine belongs to another cluster; run `trireme leave` first");
        }
        if (!withoutWorkerAddress().equals(found.withoutWorkerAddress())) {
            throw new RejectedException(
                    "this machine was set up by `trireme %s %s`; repeat that command, change the files in %s, or run `trireme leave` first"
                                    .formatted(
                                            found.command,
                                            found.withoutWorkerAddress()
                                                    .options
                                                    .replace(WORKER, " --worker"),
                                            files.etc())
                            + (options.contains("--tls-san ")
                                    ? ". To add a certificate name, run `trireme config set tls-san=NAME`"
                                    : "")
                            + (options.contains(HaPreset.SETTING)
                                            && !found.options.contains(HaPreset.SETTING)
                                    ? ". For what --ha sets, run `trireme config set "
                                            + HaPreset.SETTING
                                            + "`; `trireme status` then shows what the next HA level needs"
                                    : ""));
        }
        return false;
    }

    /** A worker's address may change between two runs. */
    private InstallRecord withoutWorkerAddress() {
        return options.endsWith(WORKER)
                ? new InstallRecord(command, options.replaceFirst(" --address \\S+", ""), caHash)
                : this;
    }

    /** This record with the CA hash that the machine has joined with, if it has joined. */
    InstallRecord withInstalledHash(MachineFiles files) throws IOException {
        return Files.exists(files.installRecord())
                ? new InstallRecord(command, options, read(files.installRecord()).caHash)
                : this;
    }

    static boolean isFromInit(MachineFiles files) throws IOException {
        return files.isInstalled() && read(files.installRecord()).command.equals("init");
    }

    static boolean isWithoutAgent(MachineFiles files) throws IOException {
        return files.isInstalled() && read(files.installRecord()).options.contains(" --no-agent");
    }

    private static InstallRecord read(Path file) throws IOException {
        try {
            return JSON.readValue(Files.readAllBytes(file), InstallRecord.class);
        } catch (JacksonException e) {
            throw new ConfigException(file + " is damaged: " + e.getOriginalMessage(), e);
        }
    }

    void write(MachineFiles files) throws IOException {
        Durable.createDirectories(files.etc());
        MachineFiles.write(files.installRecord(), JSON.writeValueAsString(this) + "\n");
    }
}
