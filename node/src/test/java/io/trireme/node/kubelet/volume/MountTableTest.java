package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountTableTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rw,relatime shared:1 - xfs /dev/sda rw,seclabel,attr2 | true
                    rw - ext4 /dev/sda rw,seclabel                        | true
                    rw - ext4 /dev/sda rw                                 | false
                    ro - ext4 /dev/sda rw,seclabel                        | false
                    rw - nfs4 host:/data rw,seclabel,vers=4.2             | false
                    """)
    void onlyWritableLocalFileSystemsWithLabelsAreRelabelled(String rest, boolean expected) {
        assertEquals(expected, MountTable.RELABEL.matcher("36 35 8:0 / /volume " + rest).matches());
    }
}
