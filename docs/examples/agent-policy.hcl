# The rules of the one token that each server and its launcher use. A client needs no operator rule.
node_prefix "" { policy = "write" }     # register the node, and see the others
agent_prefix "" { policy = "write" }    # leave, join, and ask the other servers in a recovery
service_prefix "" { policy = "read" }
operator = "write"                      # see the voters, hand leadership over, and take a leaving server out of raft
