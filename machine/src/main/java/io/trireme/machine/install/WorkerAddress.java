package io.trireme.machine.install;

import io.trireme.api.names.IpAddress;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/** The address in a worker's {@code agent.env}. It is pinned there only if the user chose it. */
public final class WorkerAddress {
    private final MachineFiles files;

    public WorkerAddress(MachineFiles files) {
        this.files = files;
    }

    /** Pins an address, and returns a line that describes the change. */
    public String pin(String host, boolean dryRun) throws IOException {
        String address =
                IpAddress.findStrict(host)
                        .filter(IpAddress::isGlobalUnicast)
                        .orElseThrow(() ->
                                new ConfigException(
                                        "a worker needs an IP address that other machines can reach, which "
                                                + host
                                                + " is not; nothing was changed"))
                        .canonical();
        AgentEnv before = AgentEnv.read(files);
        if (!dryRun) {
            before.withAddress(address).writeOptions(files);
        }
        return "%s: %s in place of %s"
                .formatted(
                        files.agentEnv(),
                        address,
                        before.findAddress().orElse("the default route's address"));
    }

    /**
     * Applies the address of a repeated {@code join}, and returns whether the file has changed.
     *
     * @param chosen whether it is from {@code --address}. If not, another pinned address stays
     *     while the machine has it
     */
    boolean update(String address, boolean chosen) throws IOException {
        AgentEnv before = AgentEnv.read(files);
        Optional<String> other = before.findAddress().filter(pinned -> !pinned.equals(address));
        if (!chosen && other.isPresent() && isOnMachine(other.get())) {
            return false;
        }
        AgentEnv after =
                chosen ? before.withAddress(address) : before.withAddress(address).withoutAddress();
        if (after.equals(before)) {
            return false;
        }
        after.writeOptions(files);
        return true;
    }

    private static boolean isOnMachine(String address) throws IOException {
        return IpAddress.findStrict(address).isPresent()
                && NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)) != null;
    }
}
