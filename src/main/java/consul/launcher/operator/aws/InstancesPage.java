package consul.launcher.operator.aws;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;

/// One page of DescribeInstances.
record InstancesPage(List<Ec2Instance> instances, String nextToken) {

    private static final String RESPONSE = "/DescribeInstancesResponse";
    private static final String RESERVATIONS = RESPONSE + "/reservationSet";
    private static final String INSTANCE = RESERVATIONS + "/item/instancesSet/item";
    private static final String TAG = INSTANCE + "/tagSet/item";

    /// Where an instance has addresses, the preferred one first.
    private static final List<String> ADDRESSES =
            List.of("/privateIpAddress", "/ipv6Address", "/networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address");

    /// Every instance of an autoscaling group has this tag, with the group's name.
    private static final String GROUP = "aws:autoscaling:groupName";

    /// @throws XMLStreamException if it is not a whole answer of DescribeInstances
    static InstancesPage read(String xml) throws XMLStreamException {
        Collector collector = new Collector();
        AwsXml.read(xml, collector);
        if (!collector.hasReservations) {
            throw new XMLStreamException("it is not a complete DescribeInstancesResponse");
        }
        return new InstancesPage(collector.instances, collector.nextToken);
    }

    /// Collects the instances of a page, element by element.
    private static final class Collector implements AwsXml.Elements {

        private final List<Ec2Instance> instances = new ArrayList<>();
        private boolean hasReservations;
        private String nextToken = "";

        /// The first text at each path of the current instance.
        private final Map<String, String> texts = new HashMap<>();

        private Optional<String> group = Optional.empty();

        @Override
        public void end(String path, String text) throws XMLStreamException {
            switch (path) {
                case RESERVATIONS -> hasReservations = true;
                case RESPONSE + "/nextToken" -> nextToken += text;
                case TAG -> endTag();
                case INSTANCE -> endInstance();
                default -> texts.putIfAbsent(path, text);
            }
        }

        private void endTag() {
            String key = take(TAG + "/key");
            String value = take(TAG + "/value");
            if (key.equals(GROUP) && !value.isEmpty()) {
                group = Optional.of(value);
            }
        }

        private void endInstance() throws XMLStreamException {
            String id = take(INSTANCE + "/instanceId");
            String state = take(INSTANCE + "/instanceState/name");
            if (id.isEmpty() || state.isEmpty()) {
                throw new XMLStreamException("an instance has no id or no state");
            }
            instances.add(new Ec2Instance(id, Ec2Instance.State.of(state), address(), group));
            texts.clear();
            group = Optional.empty();
        }

        private Optional<String> address() {
            for (String path : ADDRESSES) {
                String address = take(INSTANCE + path);
                if (!address.isEmpty()) {
                    return Optional.of(address);
                }
            }
            return Optional.empty();
        }

        private String take(String path) {
            return Objects.requireNonNullElse(texts.remove(path), "");
        }
    }
}
