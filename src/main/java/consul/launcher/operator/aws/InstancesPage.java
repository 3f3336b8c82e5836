package consul.launcher.operator.aws;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;

/// One page of DescribeInstances.
record InstancesPage(List<Ec2Instance> instances, String nextToken) {

    private static final String RESPONSE = "/DescribeInstancesResponse";
    private static final String RESERVATIONS = RESPONSE + "/reservationSet";
    private static final String INSTANCE = RESERVATIONS + "/item/instancesSet/item";
    private static final String TAG = INSTANCE + "/tagSet/item";

    /// Every instance of an autoscaling group has this tag, with the group's name.
    private static final String GROUP = "aws:autoscaling:groupName";

    /// @throws XMLStreamException if it is not a whole answer of DescribeInstances
    static InstancesPage read(String xml) throws XMLStreamException {
        List<Ec2Instance> instances = new ArrayList<>();
        Map<String, String> texts = new HashMap<>();
        AwsXml.read(xml, (path, text) -> {
            texts.putIfAbsent(path, text);
            if (path.equals(TAG)) {
                String value = texts.getOrDefault(TAG + "/value", "");
                if (texts.getOrDefault(TAG + "/key", "").equals(GROUP) && !value.isEmpty()) {
                    texts.put(INSTANCE + GROUP, value);
                }
                texts.keySet().removeIf(each -> each.startsWith(TAG));
            }
            if (path.equals(INSTANCE)) {
                instances.add(instance(texts));
                texts.keySet().removeIf(each -> each.startsWith(INSTANCE));
            }
        });
        if (!texts.containsKey(RESERVATIONS)) {
            throw new XMLStreamException("it is no whole DescribeInstancesResponse");
        }
        return new InstancesPage(instances, texts.getOrDefault(RESPONSE + "/nextToken", ""));
    }

    private static Ec2Instance instance(Map<String, String> texts) throws XMLStreamException {
        String id = texts.getOrDefault(INSTANCE + "/instanceId", "");
        String state = texts.getOrDefault(INSTANCE + "/instanceState/name", "");
        if (id.isEmpty() || state.isEmpty()) {
            throw new XMLStreamException("an instance has no id or no state");
        }
        Optional<String> address = List.of(
                        "/privateIpAddress",
                        "/ipv6Address",
                        "/networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address")
                .stream()
                .map(path -> texts.getOrDefault(INSTANCE + path, ""))
                .filter(text -> !text.isEmpty())
                .findFirst();
        return new Ec2Instance(
                id, Ec2Instance.State.of(state), address, Optional.ofNullable(texts.get(INSTANCE + GROUP)));
    }
}
