package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Who can use an agent's API. Each row has the agent's configuration as HCL.
final class ApiExposureTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ui=true                                                      | 0.0.0.0   | true  | true
            ui=true                                                      | 127.0.0.1 | false | false
            client_addr="10.0.0.1"                                       | 0.0.0.0   | false | true
            addresses{http="127.0.0.1"}                                  | 0.0.0.0   | false | false
            addresses{http="::"}                                         | 127.0.0.1 | true  | true
            ports{http=-1}                                               | 0.0.0.0   | false | false
            ports{http=0 https=0}                                        | 0.0.0.0   | false | false
            ports{http=-1 https=8501}                                    | 0.0.0.0   | true  | true
            ports{http=-1 https=8501} verify_incoming=true               | 0.0.0.0   | false | false
            ports{http=-1 https=8501} tls{https{verify_incoming=true}}   | 0.0.0.0   | false | false
            """)
    void findsTheListenersThatOtherHostsReachWithoutACertificate(
            String hcl, String derivedClient, boolean everywhere, boolean onNetwork) {
        assertEquals(everywhere, exposure(hcl).listensEverywhere(derivedClient));
        assertEquals(onNetwork, exposure(hcl).listensOnNetwork(derivedClient));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ui=true                                                     | true  | true
            acl{enabled=true}                                           | true  | true
            acl{enabled=false default_policy="deny"}                    | true  | true
            acl{enabled=true default_policy="deny"}                     | false | false
            acl_datacenter="dc1" acl_default_policy="deny"              | false | false
            acl{enabled=true default_policy="deny" tokens{default="t"}} | false | true
            auto_config{enabled=true}                                   | false | false
            """)
    void countsTheApiAsProtectedOnlyIfAclsDenyByDefault(String hcl, boolean unprotected, boolean needsNoToken) {
        assertEquals(unprotected, exposure(hcl).missingProtection().isPresent());
        assertEquals(needsNoToken, exposure(hcl).accessWithoutToken().isPresent());
    }

    /// `loopback` is whether the launcher passes no `-client=0.0.0.0`, `closed` whether no other host reaches the API.
    @ParameterizedTest
    @CsvSource(delimiter = '|', useHeadersInDisplayName = true, textBlock = """
            hcl                                                                                   | loopback | closed
            ui=true                                                                               | false    | false
            enable_script_checks=true                                                             | true     | true
            enable_script_checks=false                                                            | false    | false
            enable_script_checks=true client_addr="0.0.0.0"                                       | false    | false
            enable_script_checks=true addresses{http="127.0.0.1"}                                 | false    | false
            enable_script_checks=true acl{enabled=true default_policy="deny"}                     | false    | false
            enable_script_checks=true acl{enabled=true default_policy="deny" tokens{default="t"}} | true     | true
            enable_script_checks=true ports{https=8501} addresses{https="10.0.0.1"}               | true     | false
            addresses{http="127.0.0.1"} ports{https=8501}                                         | true     | true
            addresses{http="127.0.0.1"} ports{grpc=8502}                                          | true     | true
            addresses{http="127.0.0.1"} ports{grpc=0}                                             | false    | false
            addresses{http="127.0.0.1" grpc="127.0.0.1"} ports{grpc=8502}                         | false    | false
            addresses{http="10.0.0.1"} ports{grpc=8502}                                           | false    | false
            addresses{http="127.0.0.1"} ports{grpc=8502} acl{enabled=true default_policy="deny"}  | false    | false
            """)
    void keepsTheApiOnLoopbackIfOpeningItWouldBypassTheUsersProtection(String hcl, boolean loopback, boolean closed) {
        assertEquals(loopback, exposure(hcl).reasonForLoopback().isPresent());
        assertEquals(closed, exposure(hcl).closedToOtherHosts().isPresent());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ui=true                                           | 8501
            addresses{https="127.0.0.1"}                      | 0
            client_addr="127.0.0.1" addresses{http="0.0.0.0"} | 0
            client_addr="127.0.0.1"                           | 8501
            enable_script_checks=true addresses{http="[::]"}  | 0
            """)
    void expectsNoHttpsAtOtherServersIfOnlyThePlainApiIsOnTheNetwork(String hcl, int port) {
        assertEquals(port, exposure("ports{https=8501} " + hcl).httpsPortOfServer());
    }

    @ParameterizedTest
    @CsvSource({"-server, 0", "-config-file=/dev/shm/consul-launcher-1-2-3/secrets.json, 8501"})
    void expectsHttpsOnlyOfAServerThatTheVariablesReach(String flag, int port) {
        assertEquals(port, new ApiExposure(ExplicitSettings.of(List.of(flag))).httpsPortOfServer());
    }

    @Test
    void expectsNoHttpsAtAPortThatAnotherListenerHas() {
        var flags = List.of("-config-file=/dev/shm/consul-launcher-1-2-3/secrets.json", "-grpc-port=8501");

        assertEquals(0, new ApiExposure(ExplicitSettings.of(flags)).httpsPortOfServer());
    }

    private static ApiExposure exposure(String hcl) {
        var settings = ExplicitSettings.of(List.of("-hcl", hcl));
        assertEquals(List.of(), settings.unreadable());
        return new ApiExposure(settings);
    }
}
