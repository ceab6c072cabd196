<hazelcast xmlns="http://www.hazelcast.com/schema/config"/>
