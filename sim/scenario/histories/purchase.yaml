  - bpmn: builtin:purchase
    tags: [web]
    businessId: purchase
    answers:
      - for: purchase
        variables:
          { price: 4503599627370497, account: 9007199254740993, customer: "Zoë", items: [tea, "Käse"],
            address: { city: "東京", lines: [] }, gift: true, coupon: null, notes: "", extras: {} }
      - { for: risk, variables: { risk: low } }
      - { for: discount, variables: { discount: { rate: 0.15 } } }
      - { for: pick, variables: { shelf: -7 } }
      - { for: invoice }
      - { for: audit }
    commands:
      # The message arrives before the instance waits for it.
      - { when: PROCESS_INSTANCE_CREATION.CREATED, send: MESSAGE.PUBLISH,
          value: { name: paid, correlationKey: "Zoë", timeToLive: 10000, variables: { paid: 9007199254740995 } } }
      - { when: USER_TASK.CREATED, send: USER_TASK.COMPLETE,
          value: { action: approve, variables: { gift: false } } }
