package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Debian's needrestart, which here only lists what it would restart. */
@Tag("root")
final class NeedrestartIT {
    /** In namespaces of its own, three services run a program that an update has replaced. */
    private static final String LIST =
            """
            packages=$0/target/tools/host-packages
            [ -d "$packages" ] || { echo "$packages is missing; ./trireme test creates it" >&2; exit 1; }
            exec 3<"$0/deploy/three-nodes/trireme-needrestart.conf"
            mount -t tmpfs tmpfs /run
            mkdir -p /run/{systemd/system,etc,work}
            mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work overlay /etc
            mount -t overlay -o "lowerdir=$packages/usr:/usr" overlay /usr
            rm -rf /etc/needrestart
            cp -r "$packages/etc/needrestart" /etc/
            cat <&3 >/etc/needrestart/conf.d/trireme.conf
            cp /bin/sleep /etc/sleep
            for unit in other trireme-agent trireme-server; do
              /etc/sleep 600 &
              until [ "/proc/$!/exe" -ef /etc/sleep ]; do sleep 0.05; done
              echo "0::/system.slice/$unit.service" >"/run/$unit"
              mount --bind "/run/$unit" "/proc/$!/cgroup"
            done
            rm /etc/sleep
            (LC_ALL=C /usr/sbin/needrestart -r l -l -u NeedRestart::UI::stdio 2>&1) | grep -i 'service'
            """;

    @Test
    void restartsOfTriremeAreLeftToTheOperator() throws Exception {
        String checkout = TriremeScript.require().script().getParent().toString();

        String listed =
                Programs.HOST.output(
                        "unshare",
                        "--pid",
                        "--kill-child",
                        "--mount-proc",
                        "--net",
                        "bash",
                        "-ec",
                        LIST,
                        checkout);

        assertEquals(
                List.of(
                        "Services to be restarted:",
                        "systemctl restart other.service",
                        "Service restarts being deferred:",
                        "systemctl restart trireme-agent.service",
                        "systemctl restart trireme-server.service"),
                listed.lines().map(String::strip).toList());
    }
}
