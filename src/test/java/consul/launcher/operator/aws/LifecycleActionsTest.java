package consul.launcher.operator.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import consul.launcher.operator.aws.LifecycleActions.Operation;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.retries.api.BackoffStrategy;

final class LifecycleActionsTest {

    @AutoClose
    private final ScriptedEc2 api = new ScriptedEc2();

    private final AutoScalingApi http = new AutoScalingApi(
            ScriptedEc2.http(
                    "Auto Scaling", api.endpoint(), Settings.read(new Environment(Map.of())), Duration.ofSeconds(30)),
            new CredentialSource("the test", () -> ScriptedEc2.CREDENTIALS),
            new Retries(4, BackoffStrategy.retryImmediately()));

    private static final Identity IDENTITY = Identity.unknown()
            .withNodeMeta("instance-id", new Sourced<>("i-0123456789abcdef0", Origin.metadata("the test")));

    private final LifecycleActions client =
            new LifecycleActions(Optional.of("servers"), () -> IDENTITY, api.client(), () -> http);

    private static String response(String action) {
        return "<" + action + "Response xmlns=\"http://autoscaling.amazonaws.com/doc/2011-01-01/\"><" + action
                + "Result/><ResponseMetadata><RequestId>req-1</RequestId></ResponseMetadata></" + action + "Response>";
    }

    private static String error(String code, String message) {
        return "<ErrorResponse xmlns=\"http://autoscaling.amazonaws.com/doc/2011-01-01/\"><Error><Type>Sender</Type><Code>"
                + code + "</Code><Message>" + message
                + "</Message></Error><RequestId>req-1</RequestId></ErrorResponse>";
    }

    private boolean complete() throws AwsException {
        return client.send(Operation.COMPLETE, "launch");
    }

    @Test
    void completesAndKeepsOpenTheActionOfAnInstance() throws AwsException {
        api.answers(response("CompleteLifecycleAction"));
        api.answers(response("RecordLifecycleActionHeartbeat"));

        assertTrue(complete());
        assertTrue(client.send(Operation.HEARTBEAT, "launch"));
        var request = api.request();
        assertTrue(String.valueOf(request.getHeaders().get("Authorization"))
                .contains("/eu-central-1/autoscaling/aws4_request"));
        assertEquals(
                "Action=CompleteLifecycleAction&Version=2011-01-01&LifecycleHookName=launch"
                        + "&AutoScalingGroupName=servers&LifecycleActionResult=CONTINUE&InstanceId=i-0123456789abcdef0",
                String.valueOf(
                        request.getBody() == null ? "" : request.getBody().utf8()));
        assertEquals(
                "Action=RecordLifecycleActionHeartbeat&Version=2011-01-01&LifecycleHookName=launch"
                        + "&AutoScalingGroupName=servers&InstanceId=i-0123456789abcdef0",
                api.form());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            403 | AccessDenied | User x is not authorized | DENIED | autoscaling:CompleteLifecycleAction
            400 | ValidationError | AutoScalingGroup name not found - AutoScalingGroup 'servers' not found\
             | NOT_FOUND | AutoScalingGroup name not found - AutoScalingGroup 'servers' not found
            400 | Throttling | Rate exceeded | THROTTLED | Throttling
            500 | ResourceContention | again | UNREACHABLE | http
            200 | none | none | INCOMPLETE | no answer of the Auto Scaling API
            """)
    void keepsErrorsApart(int status, String code, String message, Kind kind, String detail) {
        for (int i = 0; i < 4; i++) {
            api.answers(status, error(code, message));
        }

        AwsFailure failure = assertThrows(AwsException.class, this::complete).failure;

        assertEquals(kind, failure.kind(), failure::message);
        assertTrue(failure.detail().startsWith(detail), failure.detail());
    }

    @Test
    void knowsAnActionThatIsNotOpen() throws AwsException {
        api.answers(400, error("ValidationError", "No active Lifecycle Action found with instance ID i-1"));

        assertFalse(complete());
    }

    /// A token that no action has: nothing is completed, whatever is open.
    @ParameterizedTest
    @EnumSource(Operation.class)
    void triesAPermissionWithoutHarm(Operation operation) throws AwsException {
        api.answers(400, error("ValidationError", "No active Lifecycle Action found with token x"));

        client.tryPermission(operation, "launch");
        String form = api.form();
        assertTrue(form.matches(".*&LifecycleActionToken=[0-9a-f-]{36}(&.*)?"), form);
        assertTrue(!form.contains("InstanceId"), form);
    }

    @Test
    void listsTheHooksOfAGroup() throws AwsException {
        api.answers("""
                <DescribeLifecycleHooksResponse><DescribeLifecycleHooksResult><LifecycleHooks>\
                <member><LifecycleHookName>a</LifecycleHookName><LifecycleTransition>x</LifecycleTransition></member>\
                <member><LifecycleHookName>b</LifecycleHookName><LifecycleTransition>y</LifecycleTransition></member>\
                </LifecycleHooks></DescribeLifecycleHooksResult></DescribeLifecycleHooksResponse>""");

        assertEquals(Optional.of(Map.of("a", "x", "b", "y")), client.hooks());
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_REGION=x, https://autoscaling.eu-central-1.amazonaws.com",
        "AWS_ENDPOINT_URL_EC2=http://ec2.local, https://autoscaling.eu-central-1.amazonaws.com",
        "AWS_ENDPOINT_URL=http://all.local, http://all.local",
        "AWS_ENDPOINT_URL_AUTO_SCALING=http://own.local, http://own.local",
        "AWS_USE_DUALSTACK_ENDPOINT=true, https://autoscaling.eu-central-1.api.aws",
    })
    void isAskedWhereTheVariablesSay(String variable, URI endpoint) throws AwsException {
        String[] pair = variable.split("=", 2);
        Settings settings = Settings.read(new Environment(Map.of(pair[0], pair[1])));
        assertEquals(
                endpoint,
                AwsService.autoScaling(
                                settings.hooks().endpoint(),
                                settings.ec2Api(),
                                "eu-central-1",
                                EndpointChoiceTest.WITH_IPV4)
                        .endpoint());
    }
}
