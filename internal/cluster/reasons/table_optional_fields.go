package reasons

// Fields of the spec that a cluster works without, and that not every Kubernetes or storage driver supports.
var (
	fieldRefused = notice(Cause{Reason: "FieldRefused"})

	TrafficDistributionRefused = fieldRefused.variant(
		"the client Service has no trafficDistribution, because Kubernetes refuses it: %s",
		action("Remove spec.clientService.trafficDistribution, or set a value that is accepted. Before Kubernetes 1.34, "+
			"PreferSameZone is called PreferClose"))
	VolumeAttributesRefused = fieldRefused.variant(
		"the operator cannot set the VolumeAttributesClass of a PVC: %s",
		action("Change the policy or quota that refuses it, or remove spec.storage.volumeAttributesClassName. The "+
			"operator tries again at least once an hour, and after each edit"))
	VolumeAttributesDropped = fieldRefused.variant(
		"Kubernetes drops the VolumeAttributesClass from the PVCs, or admission replaces it",
		action("Upgrade to Kubernetes 1.34 or enable the feature gate VolumeAttributesClass, or remove "+
			"spec.storage.volumeAttributesClassName"))

	// VolumeModifying ends by itself, but a provider may need hours.
	VolumeModifying = notice(Cause{
		Reason:  "VolumeNotModified",
		Message: "the storage driver is applying VolumeAttributesClass %s",
	})
	VolumeModificationNotBegun = VolumeModifying.variant("no storage driver has begun to apply VolumeAttributesClass %s",
		action("If this lasts, enable volume modification in the CSI driver, or remove "+
			"spec.storage.volumeAttributesClassName"))
	VolumeModificationPending = VolumeModifying.variant(
		"the volumes wait for VolumeAttributesClass %s, which probably does not exist",
		action("Create that class, or correct spec.storage.volumeAttributesClassName"))
	VolumeModificationFailing = VolumeModifying.variant(
		"the storage driver is retrying VolumeAttributesClass %s after an error, which the PVCs' conditions show", NoAction)
	VolumeModificationInfeasible = VolumeModifying.variant("the storage driver rejects VolumeAttributesClass %s", NoAction)

	ChooseOtherAttributesClass = action("Set spec.storage.volumeAttributesClassName to a class that the disks support. " +
		"For the driver's error, run kubectl -n %s describe pvc %s")
)
