package consul.launcher.watch.protection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.common.json.Json;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.protocol.Prerequisite;
import java.io.IOException;

/// The file `launcher/faults`: the prerequisites that the supervising launcher has seen fail, as a JSON object. The
/// file exists only while a prerequisite fails, and is valid only while that launcher runs.
public record FaultFile(DataFiles files) {

    private static final String NAME = "launcher/faults";

    /// Returns no faults if the file can't be read.
    public Observations read() {
        JsonNode faults;
        try {
            faults = Json.objectOrMissing(files.read(NAME).orElse(""));
        } catch (IOException e) {
            return Observations.NONE;
        }
        Observations observed = Observations.NONE;
        for (Prerequisite prerequisite : Prerequisite.values()) {
            if (faults.has(prerequisite.name())) {
                observed = observed.with(
                        prerequisite.fails(faults.path(prerequisite.name()).asText()));
            }
        }
        return observed;
    }

    void write(Observations observed) throws IOException {
        ObjectNode faults = Json.newObject();
        observed.faults().forEach(fault -> faults.put(fault.prerequisite().name(), SecretMasker.urlsIn(fault.text())));
        if (!faults.isEmpty()) {
            files.writeUnsynced(NAME, faults + "\n");
        } else if (files.exists(NAME)) {
            files.delete(NAME);
        }
    }
}
