package consul.launcher.operator.aws;

import consul.launcher.operator.aws.Ec2Instance.Launches;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import okhttp3.HttpUrl;

/// One page of DescribeInstances.
record InstancesPage(List<Ec2Instance> instances, String nextToken) {

    private static final String RESPONSE = "/DescribeInstancesResponse";
    private static final String RESERVATIONS = RESPONSE + "/reservationSet";
    private static final String RESERVATION = RESERVATIONS + "/item";
    private static final String INSTANCE = RESERVATION + "/instancesSet/item";
    private static final String TAG = INSTANCE + "/tagSet/item";
    private static final String INTERFACE = INSTANCE + "/networkInterfaceSet/item";
    private static final String ATTACH_TIME = INTERFACE + "/attachment/attachTime";
    private static final String IPV6_ADDRESS = INTERFACE + "/ipv6AddressesSet/item/ipv6Address";

    /// Every instance of an autoscaling group has this tag, with the group's name.
    private static final String GROUP = "aws:autoscaling:groupName";

    private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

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

        private final List<Ec2Instance> ofCurrentReservation = new ArrayList<>();
        private String ownerOfCurrentReservation = "";

        /// The first text at each path of the current instance.
        private final Map<String, String> texts = new HashMap<>();

        /// When each network interface of the current instance was attached.
        private final List<Instant> attachTimes = new ArrayList<>();

        private final List<String> ipv6OfCurrentInterface = new ArrayList<>();
        private final List<String> ipv6OfPrimaryInterface = new ArrayList<>();

        private Optional<String> group = Optional.empty();

        @Override
        public void end(String path, String text) throws XMLStreamException {
            switch (path) {
                case RESERVATIONS -> hasReservations = true;
                case RESPONSE + "/nextToken" -> nextToken += text;
                case RESERVATION + "/ownerId" -> ownerOfCurrentReservation = text;
                case RESERVATION -> endReservation();
                case TAG -> endTag();
                case ATTACH_TIME -> timeOf(text).ifPresent(attachTimes::add);
                case IPV6_ADDRESS -> ipv6OfCurrentInterface.add(text);
                case INTERFACE -> endInterface();
                case INSTANCE -> endInstance();
                default -> texts.putIfAbsent(path, text);
            }
        }

        private void endReservation() {
            boolean hasOwner = ACCOUNT.matcher(ownerOfCurrentReservation).matches();
            for (Ec2Instance instance : ofCurrentReservation) {
                instances.add(hasOwner ? instance.inAccount(ownerOfCurrentReservation) : instance);
            }
            ofCurrentReservation.clear();
            ownerOfCurrentReservation = "";
        }

        private void endTag() {
            String key = take(TAG + "/key");
            String value = take(TAG + "/value");
            if (key.equals(GROUP) && !value.isEmpty()) {
                group = Optional.of(value);
            }
        }

        private void endInterface() {
            String deviceIndex = take(INTERFACE + "/attachment/deviceIndex");
            if (deviceIndex.isEmpty() || deviceIndex.equals("0")) {
                ipv6OfPrimaryInterface.addAll(ipv6OfCurrentInterface);
            }
            ipv6OfCurrentInterface.clear();
        }

        private void endInstance() throws XMLStreamException {
            String id = take(INSTANCE + "/instanceId");
            String state = take(INSTANCE + "/instanceState/name");
            if (id.isEmpty() || state.isEmpty()) {
                throw new XMLStreamException("an instance has no id or no state");
            }
            ofCurrentReservation.add(new Ec2Instance(id, Ec2Instance.State.of(state), addresses(), group, launches()));
            texts.clear();
            attachTimes.clear();
            ipv6OfPrimaryInterface.clear();
            group = Optional.empty();
        }

        private Optional<Launches> launches() {
            Optional<Instant> launchTime = timeOf(take(INSTANCE + "/launchTime"));
            return launchTime.map(last -> new Launches(firstLaunch(last), last));
        }

        /// The earliest time that EC2 shows of the instance. A start after a stop resets `launchTime`, but the primary
        /// network interface stays attached from the first launch on.
        /// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_Instance.html>
        private Instant firstLaunch(Instant launchTime) {
            return attachTimes.stream().reduce(launchTime, BinaryOperator.minBy(Comparator.naturalOrder()));
        }

        /// Empty if the text is no time. The answer is still used, since a proof of death needs no times.
        private static Optional<Instant> timeOf(String text) {
            try {
                return Optional.of(Instant.parse(text));
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        }

        private List<String> addresses() {
            Stream<String> primary = Stream.of(take(INSTANCE + "/privateIpAddress"), take(INSTANCE + "/ipv6Address"));
            return Stream.concat(primary, ipv6OfPrimaryInterface.stream())
                    .filter(address -> !address.isEmpty())
                    .map(Collector::canonical)
                    .distinct()
                    .toList();
        }

        /// An IPv6 address in the form of RFC 5952, which is Consul's. Any other text stays as it is.
        private static String canonical(String address) {
            HttpUrl url = HttpUrl.parse("http://[" + address + "]");
            return url == null ? address : url.host();
        }

        private String take(String path) {
            return Objects.requireNonNullElse(texts.remove(path), "");
        }
    }
}
