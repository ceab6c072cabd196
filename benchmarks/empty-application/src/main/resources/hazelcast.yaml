# A single member that uses only the loopback interface and sends no usage data.
hazelcast:
  properties:
    hazelcast.phone.home.enabled: false
    hazelcast.socket.bind.any: false
    hazelcast.local.localAddress: 127.0.0.1
    hazelcast.logging.type: slf4j
  network:
    join:
      auto-detection:
        enabled: false
      multicast:
        enabled: false
