# Question: do records have the properties that the model and the commands give them?
#
# Some instances have no grade, so their gateway has an incident, which clients try in vain to repair.
apiVersion: waggle/v1alpha1
name: inspections
question: Do records have the properties that the model and the commands give them?
cluster: { preset: small, costs: fast,
  partitions: 2, version: "8.10", deployments: distributed, network: { duplicate: 20% } }
anyMoment: off
processes:
  - bpmn: inspection.bpmn
    answers:
      - { for: inspection, variables: { lot: A7, grade: 1 } }
      - { for: inspection, variables: { lot: B2, grade: 2, report: { pages: 3 } } }
      - { for: inspection, variables: { lot: C5 } }
      - { for: release, variables: { by: office } }
workload:
  - { process: inspection, rate: 1/s, until: 30s, redeploy: 3s, failures: 20%, retryBackoff: 300ms, mistakes: 30% }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 12s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
seeds: { demo: 1, ci: 5, nightly: 200 }
