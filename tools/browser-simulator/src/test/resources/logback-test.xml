<configuration>
  <!-- Simulated nodes log their injected faults. -->
  <root level="off" />
</configuration>
