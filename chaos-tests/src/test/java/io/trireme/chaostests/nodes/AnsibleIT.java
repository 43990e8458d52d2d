package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.CloudMachines.WORKER;
import static io.trireme.chaostests.nodes.SystemdInstallIT.atOnce;
import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Debian's Ansible with the package's role, over SSH from a fifth machine. */
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class AnsibleIT {
    private static final String CONTROLLER = "machine-9";
    private static final String FIRST = "machine-1";
    private static final List<String> REVERSED = List.of(WORKER, "machine-3", "machine-2", FIRST);

    @RegisterExtension final CloudMachines cloud = new CloudMachines();

    @Test
    void roleInstallsThenChangesNothingThenReplacesTheFirstServer() throws Exception {
        String userData = startController();
        atOnce(REVERSED, machine -> boot(machine, userData));
        assertEquals(REVERSED.reversed(), play());
        String id = cloud.requireCluster(FIRST, 4);

        assertEquals(List.of(), play());

        cloud.machines().destroy(FIRST);
        boot(FIRST, userData);
        // The prepared files would have expired.
        cloud.type(CONTROLLER, "rm -r ~/ansible/secrets");
        assertEquals(List.of(FIRST), play());
        assertEquals(id, cloud.requireCluster(FIRST, 4));
        cloud.check();
        assertEquals(3, cloud.type(WORKER, "wg show all peers").lines().count());
    }

    /** Returns user data that lets the controller log in. */
    private String startController() throws Exception {
        boot(CONTROLLER, "#cloud-config\ndisable_root: false\n");
        String project = cloud.machines().file(CONTROLLER, "/root/ansible").toString();
        Programs.HOST.output("cp", "-r", cloud.packaged("share/ansible").toString(), project);
        Programs.HOST.output(
                "cp", "-rL", cloud.work() + "/secrets", cloud.work() + "/www/trireme.deb", project);
        cloud.write(
                CONTROLLER,
                "/root/ansible/inventory.ini",
                "[trireme_workers]\n"
                        + host(WORKER)
                        + "[trireme_servers]\n"
                        + NAMES.stream().map(AnsibleIT::host).collect(Collectors.joining()));
        cloud.write(
                CONTROLLER,
                "/root/ansible/group_vars/all.yaml",
                """
                ansible_user: root
                ansible_pipelining: true
                ansible_python_interpreter: /usr/bin/python3
                ansible_ssh_common_args: -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=/dev/null
                trireme_server_options: {timeout: 10m, set: {pod-network: wireguard}, %1$s}
                trireme_worker_options: {timeout: 10m, %1$s}
                """
                        .formatted(CloudMachines.NO_EVICTION));
        String key =
                cloud.type(
                        CONTROLLER,
                        "ssh-keygen -q -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/id_ed25519.pub");
        return "#cloud-config\ndisable_root: false\nssh_authorized_keys: ['" + key + "']\n";
    }

    private static String host(String machine) {
        return machine + " ansible_host=" + SystemdMachines.address(machine) + "\n";
    }

    private void boot(String machine, String userData) throws Exception {
        cloud.createDisk(machine, userData);
        cloud.machines().bootWithFailures(machine);
        cloud.awaitCloudInit(machine);
    }

    /**
     * Runs the playbook with fewer forks than servers, and returns the machines that it changed.
     */
    private List<String> play() throws Exception {
        String output =
                cloud.type(
                        CONTROLLER,
                        "cd ~/ansible; LC_ALL=C.UTF-8 ANSIBLE_LOG_PATH=log ansible-playbook --forks=2 -i inventory.ini site.yaml");
        List<String> recap =
                output.lines().filter(line -> line.matches("machine-\\d +: ok=.*")).toList();
        assertEquals(4, recap.size(), output);
        return recap.stream()
                .filter(line -> !line.contains("changed=0 "))
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }
}
