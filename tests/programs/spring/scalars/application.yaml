defaults: &defaults { size: 1, delay: 2 }
zeebe:
  broker:
    exporters:
      mine:
        className: com.example.Mine
        jarPath: exporters/mine.jar
        args:
          whole: [5, -5, +5, 010, 0x1F, 0b101, 1_000, 089, 0, 9007199254740993]
          real: [1.5, .5, 1., 1e3, -2.5e-3, 1.2.3]
          sexagesimal: 1:30
          address: 127.0.0.1:9092
          truth: [true, Yes, OFF, y, "true", tRue]
          nothing:
          tilde: ~
          date: 2024-01-02
          on: key
          7: seven
          noItems: []
          noKeys: {}
          text: |
            batch.size=32768
            größe=1
          bulk: { <<: *defaults, size: 3 }
          rules: [{ type: JOB, intents: [A, B] }, { type: TIMER }]
