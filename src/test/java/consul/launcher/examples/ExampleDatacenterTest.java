package consul.launcher.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class ExampleDatacenterTest {

    /// People combine the README, the task definitions and the template in one cluster.
    @Test
    void everyExampleUsesConsulsDefaultDatacenter() {
        List<Path> files = new ArrayList<>(Unchecked.list(Path.of("docs/examples")));
        files.add(Path.of("README.md"));
        Pattern flag = Pattern.compile("-datacenter=([\\w-]+)");
        Set<String> named = new TreeSet<>();
        for (Path file : files) {
            flag.matcher(Unchecked.read(file)).results().forEach(found -> named.add(found.group(1)));
        }

        assertEquals(Set.of("dc1"), named);
    }
}
